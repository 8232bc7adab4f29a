# Each start of the pod adds a line to both of its volumes.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pair}
spec:
  selector: {matchLabels: {app: pair}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
  - metadata: {name: index}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
  template:
    metadata: {labels: {app: pair}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: kontiki/kubia
        command: [sh, -c, 'echo started | tee -a /data/starts >>/index/starts; exec sleep 36000']
        volumeMounts: [{name: data, mountPath: /data}, {name: index, mountPath: /index}]
