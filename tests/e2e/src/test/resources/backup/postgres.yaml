# One PostgreSQL on each node. The databases have no hooks.
apiVersion: v1
kind: Secret
metadata: {name: password}
stringData: {key: s3cret}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  type: NodePort
  selector: {app: db}
  ports: [{port: 5432, nodePort: 30432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 2
  serviceName: db
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
  template:
    metadata:
      labels: {app: db}
      annotations: {backup.kontiki.io/max-pause: 2m}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {matchLabels: {app: db}}
      containers:
      - name: postgres
        image: local/postgres
        env:
        - {name: PATH, value: "/usr/lib/postgresql/15/bin:/bin:/usr/local/bin"}
        - {name: PGHOST, value: /tmp}
        - {name: PGUSER, value: postgres}
        command:
        - sh
        - -ec
        - |
          [ -e /data/base ] || initdb --pgdata=/data/base --username=postgres --auth=trust --locale=C --data-checksums --no-sync
          rm -f /data/base/postmaster.pid
          exec postgres -D /data/base -k /tmp -c jit=off -c timezone=UTC -c max_wal_size=32MB
        readinessProbe:
          exec: {command: [pg_isready, -q]}
          periodSeconds: 3
        volumeMounts: [{name: data, mountPath: /data}]
