# The API server warns of the repeated name, which is not ASCII.
apiVersion: apps/v1
kind: Deployment
metadata: {name: warned}
spec:
  selector: {matchLabels: {app: warned}}
  template:
    metadata: {labels: {app: warned}}
    spec:
      imagePullSecrets: [{name: grün-日本}, {name: grün-日本}]
      containers: [{name: main, image: nginx}]
