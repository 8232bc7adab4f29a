# A pod on each node, which records in the host's /srv/record when it starts, gets SIGTERM and ends.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: recorder}
spec:
  selector: {matchLabels: {app: recorder}}
  template:
    metadata: {labels: {app: recorder}}
    spec:
      tolerations: [{operator: Exists}]
      volumes: [{name: record, hostPath: {path: /srv}}]
      containers:
      - name: recorder
        image: kontiki/kubia
        volumeMounts: [{name: record, mountPath: /srv}]
        command: [sh, -c, 'exec >>/srv/record; echo start; trap "echo term; sleep 6; echo end; exit" TERM; sleep 99999 & wait']
