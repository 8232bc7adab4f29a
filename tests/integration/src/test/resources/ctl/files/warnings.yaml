# The API server responds with several warnings, of which some have quotes.
apiVersion: apps/v1
kind: Deployment
metadata: {name: warned}
spec:
  selector: {matchLabels: {app: warned}}
  template:
    metadata: {labels: {app: warned}}
    spec:
      nodeSelector: {beta.kubernetes.io/os: linux}
      containers: [{name: main, image: nginx, resources: {limits: {memory: 100m}}}]
