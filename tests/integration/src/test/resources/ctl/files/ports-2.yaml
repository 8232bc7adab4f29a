---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec: {containers: [{name: main, image: "nginx:1", env: [{name: B, value: "1"}, {name: A}, {name: B, value: "2"}]}]}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{name: http, port: 80}, {name: tcp, port: 53}]}}
