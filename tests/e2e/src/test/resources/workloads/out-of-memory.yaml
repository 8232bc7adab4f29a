# The container exceeds its memory limit unless IMAGES is 4.
apiVersion: apps/v1
kind: Deployment
metadata: {name: resize}
spec:
  selector: {matchLabels: {app: resize}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: resize}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: kontiki/kubia
        imagePullPolicy: Never
        command: [sh, -c, 'echo "loading $IMAGES images"; [ $IMAGES = 4 ] && exec sleep 3600; sleep 1; x=x; while :; do x=$x$x; done']
        envFrom: [{configMapRef: {name: resize}}]
        resources: {limits: {memory: 32Mi}}
