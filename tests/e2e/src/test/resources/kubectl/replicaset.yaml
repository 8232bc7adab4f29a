apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: kubia}
spec:
  replicas: 3
  selector: {matchLabels: {app: kubia}}
  template:
    metadata: {labels: {app: kubia}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
      - name: kubia
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        ports: [{containerPort: 8080}]
