# Persistent volumes, resource metrics and autoscaling.

storage() {
  check 'a pod is scheduled to the node of its local PV, and keeps its data' local_volume_is_bound
  check 'a PVC of the default class is provisioned, and its directory is deleted with it' volume_is_provisioned
  check 'kubectl top shows the usage of nodes and pods' kubectl_top
}

local_volume_is_bound() { # the class is WaitForFirstConsumer, and only one node has the disk
  local disk=$work/disk
  mkdir -p "$disk" && chmod 0777 "$disk" &&
    sed -e 's/^    //' -e "s,DISK,$disk," <<'YAML' | "$kubectl" create -f - &&
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata:
      name: disks
    provisioner: kubernetes.io/no-provisioner
    volumeBindingMode: WaitForFirstConsumer
    ---
    apiVersion: v1
    kind: PersistentVolume
    metadata:
      name: disk-1
    spec:
      capacity: {storage: 1Gi}
      accessModes: [ReadWriteOnce]
      storageClassName: disks
      persistentVolumeReclaimPolicy: Retain
      local: {path: DISK}
      nodeAffinity:
        required:
          nodeSelectorTerms:
          - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [kn2]}]
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: diary
    spec:
      serviceName: diary
      selector: {matchLabels: {app: diary}}
      volumeClaimTemplates:
      - metadata: {name: data}
        spec:
          storageClassName: disks
          accessModes: [ReadWriteOnce]
          resources: {requests: {storage: 1Gi}}
      template:
        metadata: {labels: {app: diary}}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: diary
            image: kontiki/kubia
            command: [sh, -c, 'echo started >>/data/diary; sleep 3600']
            volumeMounts: [{name: data, mountPath: /data}]
YAML
    within 60 pods_ready 1 app=diary &&
    says '^kn2$' "$kubectl" get pod diary-0 -o 'jsonpath={.spec.nodeName}{"\n"}' &&
    says 'disk-1 .* Bound +default/data-diary-0 +disks' "$kubectl" get pv &&
    "$kubectl" delete pod diary-0 && within 60 pods_ready 1 app=diary &&
    within 10 says '^2 ' "$kubectl" exec diary-0 -- sh -c 'echo $(wc -l </data/diary) lines' &&
    "$kubectl" delete statefulset diary && within 30 no_pods && "$kubectl" delete pvc data-diary-0 &&
    within 30 says 'Released' "$kubectl" get pv disk-1 && "$kubectl" delete pv disk-1 && "$kubectl" delete storageclass disks
}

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

volume_is_provisioned() {
  writer && within 10 says '^1$' starts_of_writer &&
    says 'scratch +Bound +pvc-.* +standard' "$kubectl" get pvc &&
    says . ls -d "$data"/nodes/*/volumes/pvc-* &&
    "$kubectl" delete pod writer && "$kubectl" delete pvc scratch &&
    within 30 fails 'No such file' ls -d "$data"/nodes/*/volumes/pvc-* && within 30 says 'No resources' "$kubectl" get pv
}

kubectl_top() {
  "$kubectl" run busy --image=kontiki/kubia --command -- sh -c 'while :; do :; done' && within 60 pods_ready 1 run=busy &&
    within 60 says '^kn1 +[0-9]+m' "$kubectl" top nodes &&
    within 60 says '^busy +[1-9][0-9]+m +[0-9]+Mi' "$kubectl" top pods
  local code=$?
  "$kubectl" delete pod busy --grace-period=1 && within 30 no_pods && return $code
}
