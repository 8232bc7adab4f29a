# Each pod appends its name to a file on its volume at every start.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: three}
spec:
  replicas: 3
  serviceName: three
  selector: {matchLabels: {app: three}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
  template:
    metadata: {labels: {app: three}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: writer
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        command: [sh, -c, 'hostname >>/data/starts; sleep 3600']
        volumeMounts: [{name: data, mountPath: /data}]
