# Runs server.py on the host's Python, which is mounted into the sample image.
apiVersion: v1
kind: Pod
metadata: {name: extension, labels: {app: extension}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: server
    image: kontiki/kubia
    imagePullPolicy: IfNotPresent
    command: [sh, -c, ln -s usr/lib /lib && ln -s usr/lib64 /lib64; exec /usr/bin/python3 /server/server.py]
    readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 1}
    volumeMounts:
    - {name: machine, mountPath: /usr, readOnly: true}
    - {name: server, mountPath: /server}
    - {name: certificates, mountPath: /certificates}
  volumes:
  - {name: machine, hostPath: {path: /usr}}
  - {name: server, configMap: {name: extension}}
  - {name: certificates, secret: {secretName: extension}}
