# A pod for which the kubelet writes many kinds of files. Its init container writes to the empty volumes.
apiVersion: v1
kind: ConfigMap
metadata: {name: files}
data: {text: from-config-map}
---
apiVersion: v1
kind: Secret
metadata: {name: files}
stringData: {text: from-secret}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Mi}}
---
apiVersion: v1
kind: Pod
metadata: {name: files}
spec:
  securityContext: {fsGroup: 1000}
  hostAliases: [{ip: 192.0.2.1, hostnames: [from-host-aliases]}]
  initContainers:
    - name: init
      image: kontiki/kubia
      command: [sh, -c, 'echo from-empty-dir >/empty/text; test -e /claim/text || { echo from-claim >/claim/text; sync /claim/text /claim; }']
      volumeMounts: [{name: empty, mountPath: /empty}, {name: claim, mountPath: /claim}]
  containers:
    - name: main
      image: kontiki/kubia
      resources: {requests: {cpu: 10m}}
      volumeMounts:
        - {name: config, mountPath: /files/config}
        - {name: config, mountPath: /files/sub-path/text, subPath: text}
        - {name: secret, mountPath: /files/secret}
        - {name: downward, mountPath: /files/downward}
        - {name: empty, mountPath: /files/empty}
        - {name: claim, mountPath: /files/claim}
  volumes:
    - {name: config, configMap: {name: files}}
    - {name: secret, secret: {secretName: files}}
    - {name: downward, downwardAPI: {items: [{path: text, fieldRef: {fieldPath: metadata.namespace}}]}}
    - {name: empty, emptyDir: {}}
    - {name: claim, persistentVolumeClaim: {claimName: files}}
---
# Its request keeps the other pod from getting all CPUs of the node.
apiVersion: v1
kind: Pod
metadata: {name: neighbor}
spec:
  containers: [{name: main, image: kontiki/kubia, resources: {requests: {cpu: 10m}}}]
