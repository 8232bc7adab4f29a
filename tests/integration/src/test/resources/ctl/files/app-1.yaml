---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app, labels: {version: v1}}, data: {keep: "a<b", debug: "yes"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app, labels: {version: v2}}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec: {containers: [{name: main, image: "nginx:1", env: [{name: A, value: "1"}, {name: B, value: "2"}]}, {name: side, image: nginx}]}
