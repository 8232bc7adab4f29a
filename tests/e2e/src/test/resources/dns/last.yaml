# Created after the generated objects. A server that resolves this Service has seen them all.
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-dns, namespace: kube-system}
data: {upstreamNameservers: '["HOST:5354"]'}
---
apiVersion: v1
kind: Service
metadata: {name: last}
spec: {clusterIP: None}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: last, labels: {kubernetes.io/service-name: last}}
addressType: IPv4
ports: [{port: 80}]
endpoints: [{addresses: [10.244.99.1]}]
