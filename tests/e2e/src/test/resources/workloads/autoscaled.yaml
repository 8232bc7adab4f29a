# A pod uses CPU while its file /busy exists.
apiVersion: apps/v1
kind: Deployment
metadata: {name: load}
spec:
  selector: {matchLabels: {app: load}}
  template:
    metadata: {labels: {app: load}}
    spec:
      containers:
      - name: main
        image: kontiki/kubia
        command: [sh, -c, 'trap exit TERM; while :; do [ -e /busy ] || sleep 1; done']
        resources: {requests: {cpu: 50m}, limits: {cpu: 100m}}
