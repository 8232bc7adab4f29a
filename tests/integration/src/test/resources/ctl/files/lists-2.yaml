apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: app}, finalizers: [example.com/c, example.com/a]}
    spec:
      containers:
      - {name: main, image: "nginx:1", env: [{name: B, value: "3"}, {name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
      - {name: side, image: nginx, args: [b], ports: [{containerPort: 81}]}
      volumes: [{name: data, configMap: {name: app}}]
