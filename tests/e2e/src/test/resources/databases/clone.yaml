# A clone of the PVC SOURCE, and a pod that mounts it. The test fills in both names.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: CLONE}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
  dataSource: {kind: PersistentVolumeClaim, name: SOURCE}
---
apiVersion: v1
kind: Pod
metadata: {name: CLONE, labels: {app: CLONE}}
spec:
  terminationGracePeriodSeconds: 1
  volumes: [{name: data, persistentVolumeClaim: {claimName: CLONE}}]
  containers:
  - name: reader
    image: kontiki/kubia
    imagePullPolicy: IfNotPresent
    command: [sh, -c, 'sleep 3600']
    volumeMounts: [{name: data, mountPath: /data}]
