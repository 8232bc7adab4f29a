# A pod that counts its starts on a PVC.

writer() { # creates a PVC, and a pod that appends a line to a file on it at every start
  sed 's/^    //' <<'YAML' | "$kubectl" create -f - && within 60 pods_ready 1 app=writer
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: scratch}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 100Mi}}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: writer, labels: {app: writer}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 1000}
      containers:
      - name: writer
        image: kontiki/kubia
        command: [sh, -c, 'echo kept >>/data/file; sleep 3600']
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: scratch}}]
YAML
}
starts_of_writer() { "$kubectl" exec writer -- grep -c kept /data/file; }
