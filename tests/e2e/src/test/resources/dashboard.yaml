# A shop with two healthy workloads and one for each fault that the dashboard must explain. The browser tests delete the
# ConfigMap mailer-settings.
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: storefront, namespace: shop, labels: {app: storefront}}
spec:
  replicas: 2
  selector: {matchLabels: {app: storefront}}
  template:
    metadata: {labels: {app: storefront}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: web
        image: kontiki/kubia
        command:
        - sh
        - -c
        - |
          echo '<img src=x onerror="document.title=`injected`"><script>document.title="injected"</script>'
          n=0; while :; do n=$((n + 1)); echo "GET /products/$n 200 $((n * 7 % 40 + 3))ms"; sleep 2; done
        envFrom: [{secretRef: {name: payment-key}}]
        resources: {requests: {cpu: 50m, memory: 16Mi}, limits: {memory: 32Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: storefront, namespace: shop}
spec: {selector: {app: storefront}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: storefront, namespace: shop}
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: storefront, port: {number: 80}}}}
      - {path: /cart, pathType: Prefix, backend: {service: {name: cart, port: {number: 80}}}}
---
apiVersion: v1
kind: Secret
metadata:
  name: payment-key
  namespace: shop
stringData: {KEY: example-value-1}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: mailer-settings
  namespace: shop
  annotations: {note: '<img src=x onerror="document.title=`injected`">'}
data: {SMTP_HOST: mail.example.com, SMTP_PORT: "587"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mailer, namespace: shop}
spec:
  selector: {matchLabels: {app: mailer}}
  template:
    metadata: {labels: {app: mailer}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - {name: mailer, image: kontiki/kubia, envFrom: [{configMapRef: {name: mailer-settings}}]}
---
# A wrong image
apiVersion: apps/v1
kind: Deployment
metadata: {name: search, namespace: shop}
spec:
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec:
      containers:
      - {name: search, image: 'registry.invalid/search:1.4.O'}
---
# A crash loop
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: shop}
spec:
  selector: {matchLabels: {app: checkout}}
  template:
    metadata: {labels: {app: checkout}}
    spec:
      containers:
      - name: app
        image: kontiki/kubia
        command: [sh, -c, 'echo "starting checkout 2.4"; echo "fatal: DATABASE_URL is not set"; exit 1']
---
# Out of memory
apiVersion: apps/v1
kind: Deployment
metadata: {name: thumbnails, namespace: shop}
spec:
  selector: {matchLabels: {app: thumbnails}}
  template:
    metadata: {labels: {app: thumbnails}}
    spec:
      containers:
      - name: resize
        image: kontiki/kubia
        command: [sh, -c, 'echo "loading 4,000 images"; echo "$FIRST"; sleep 1; x=x; while :; do x=$x$x; done']
        env: [{name: FIRST, value: '<img src=x onerror="document.title=`injected`">'}]
        resources: {limits: {memory: 16Mi}}
---
# An unschedulable pod
apiVersion: v1
kind: Pod
metadata: {name: yearly-report, namespace: shop}
spec:
  containers:
  - {name: report, image: kontiki/kubia, resources: {requests: {cpu: "512"}}}
---
# An unbound PVC
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: orders, namespace: shop}
spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
# A Service without endpoints
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {selector: {app: carts}, ports: [{port: 80}]}
