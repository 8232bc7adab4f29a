# "counter" writes one number to two files in turn, so a consistent copy has them at most 1 apart. "hooked" has hooks.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: counter}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: hooked}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: counter
  annotations: {backup.kontiki.io/max-pause: 2m}
spec:
  terminationGracePeriodSeconds: 0
  volumes: [{name: data, persistentVolumeClaim: {claimName: counter}}]
  containers:
  - name: main
    image: kontiki/kubia
    volumeMounts: [{name: data, mountPath: /data}]
    command:
    - sh
    - -ec
    - |
      cd /data
      if [ -e z ]; then
        # What a restored pod finds at its start
        [ $(($(wc -l <a) - $(wc -l <z))) -le 1 ] && [ $(wc -l <z) -le $(wc -l <a) ] && sha256sum -c sum && echo complete >/tmp/found
      else
        head -c 30000000 /dev/urandom >middle
        sha256sum middle >sum
        ln -s /etc/hostname link
      fi
      cp z a || :
      while :; do echo >>a; echo >>z; usleep 20000; done
---
apiVersion: v1
kind: Pod
metadata:
  name: hooked
  annotations:
    pre.hook.backup.velero.io/command: '["sh", "-c", "test ! -e /tmp/fail && echo $HOSTNAME >/data/dump && touch /tmp/locked"]'
    post.hook.backup.velero.io/command: '["rm", "-f", "/tmp/locked"]'
spec:
  terminationGracePeriodSeconds: 0
  volumes: [{name: data, persistentVolumeClaim: {claimName: hooked}}]
  containers:
  - name: main
    image: kontiki/kubia
    volumeMounts: [{name: data, mountPath: /data}]
    command: [sleep, "86400"]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: elsewhere}
spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, storageClassName: other, csi: {driver: other.example, volumeHandle: one}}
