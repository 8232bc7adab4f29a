# The API server responds with several warnings, of which some have quotes or are not ASCII.
apiVersion: apps/v1
kind: Deployment
metadata: {name: warned}
spec:
  selector: {matchLabels: {app: warned}}
  template:
    metadata: {labels: {app: warned}}
    spec:
      nodeSelector: {beta.kubernetes.io/os: linux}
      imagePullSecrets: [{name: grün-日本}, {name: grün-日本}]
      containers: [{name: main, image: nginx, resources: {limits: {memory: 100m}}}]
