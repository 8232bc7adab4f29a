# The Service forwards to an OpenSearch on the node kn1. LogExportTest writes to the output of the pod.
apiVersion: v1
kind: Service
metadata: {name: opensearch}
spec: {ports: [{port: 9200}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: opensearch, labels: {kubernetes.io/service-name: opensearch}}
addressType: IPv4
ports: [{name: '', port: 9200}]
endpoints: [{addresses: [NODE_IP]}]
---
apiVersion: v1
kind: Pod
metadata: {name: numbers, labels: {app: numbers, app.kubernetes.io/name: numbers}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - {name: writer, image: kontiki/kubia, imagePullPolicy: IfNotPresent, command: [sleep, '86400']}
