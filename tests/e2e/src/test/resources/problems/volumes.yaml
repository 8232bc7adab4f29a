storage-class:
  cause: "PersistentVolumeClaim/app: StorageClass fast does not exist"
  symptoms: [Deployment/app]
  objects:
  - {kind: PersistentVolumeClaim, spec: {storageClassName: fast}}
  - {kind: Deployment, volume: {persistentVolumeClaim: {claimName: app}}}
pvc-missing:
  cause: "Pod/app: PersistentVolumeClaim data does not exist"
  objects: [{kind: Pod, volume: {persistentVolumeClaim: {claimName: data}}}]
no-provisioner:
  cause: "PersistentVolumeClaim/app: Provisioner disk.example.com .*has not created"
  objects:
  - {kind: StorageClass, name: no-provisioner, provisioner: disk.example.com}
  - {kind: PersistentVolumeClaim, spec: {storageClassName: no-provisioner}}
pv-too-small:
  cause: "PersistentVolumeClaim/app: .*PV pv-too-small has only 1Mi"
  objects:
  - {kind: PersistentVolume, name: pv-too-small, spec: {storageClassName: manual, capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}}
  - {kind: PersistentVolumeClaim, spec: {storageClassName: manual}}
class-parameter:
  cause: "PersistentVolumeClaim/app: .*cannot be provisioned.*iops"
  symptoms: [Pod/app]
  objects:
  - {kind: StorageClass, name: class-parameter, provisioner: node-disk.kontiki.io, volumeBindingMode: WaitForFirstConsumer, parameters: {iops: "9"}}
  - {kind: PersistentVolumeClaim, spec: {storageClassName: class-parameter}}
  - {kind: Pod, volume: {persistentVolumeClaim: {claimName: app}}}
host-path:
  cause: "Pod/app: .*cannot be mounted.*/no/such/directory"
  objects: [{kind: Pod, volume: {hostPath: {path: /no/such/directory, type: Directory}}}]
volume-key:
  cause: "Pod/app: .*cannot be mounted.*app.conf"
  objects: [{kind: ConfigMap}, {kind: Pod, volume: {configMap: {name: app, items: [{key: app.conf, path: conf}]}}}]
empty-dir-full:
  cause: "Pod/app: The pod was evicted.*1Mi"
  objects: [{kind: Pod, volume: {emptyDir: {sizeLimit: 1Mi}}, script: "head -c 3000000 /dev/zero >/data/file; sleep 9999"}]
volume-without-backup:
  cause: "PersistentVolumeClaim/app: .*no full backups are scheduled"
  objects: [{kind: PersistentVolumeClaim}, {kind: Pod, volume: {persistentVolumeClaim: {claimName: app}}}]
pvc-in-use:
  cause: "PersistentVolumeClaim/app: .*pod app still uses"
  objects: [{kind: PersistentVolumeClaim}, {kind: Pod, volume: {persistentVolumeClaim: {claimName: app}}}]
  then: k wait --for=condition=Ready pod/app --timeout=300s; k delete pvc app --wait=false
