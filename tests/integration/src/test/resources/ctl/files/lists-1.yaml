# This file and lists-2.yaml differ in fields that have each merge strategy.
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}, finalizers: [example.com/a, example.com/b]}
    spec:
      containers:
      - {name: side, image: nginx, args: [a, b], ports: [{containerPort: 80}, {containerPort: 81, name: admin}]}
      - {name: main, image: "nginx:1", env: [{name: A, value: "1"}, {name: C, value: "2"}, {name: B, value: "3"}]}
      volumes: [{name: data, emptyDir: {}}, {name: old, emptyDir: {}}]
