---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app, labels: {version: v2}}, data: {keep: changed, added: grün}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app, annotations: {note: second}}
spec:
  replicas: 3
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec: {containers: [{name: main, image: "nginx:2", env: [{name: B, value: "3"}]}]}
