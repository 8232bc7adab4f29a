# In this file and ports-2.yaml, items of a list have the same merge key.
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec: {containers: [{name: main, image: "nginx:1", env: [{name: A, value: "1"}, {name: A, value: "2"}]}]}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP}]}}
