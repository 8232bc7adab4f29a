# A pod on each node, behind a Service that has each IP family of the cluster.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kubia}
spec:
  selector: {matchLabels: {app: kubia}}
  template:
    metadata: {labels: {app: kubia}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: kubia
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
        env: [{name: ADDRESSES, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}]
---
apiVersion: v1
kind: Service
metadata: {name: kubia}
spec:
  type: NodePort
  ipFamilyPolicy: IP_FAMILY_POLICY
  selector: {app: kubia}
  ports: [{port: 80, targetPort: 8080}]
