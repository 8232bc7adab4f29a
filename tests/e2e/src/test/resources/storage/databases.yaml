apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 1
  serviceName: db
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
      - name: postgres
        image: local/postgres
        imagePullPolicy: Never
        env:
        - {name: PATH, value: "/usr/lib/postgresql/15/bin:/bin:/usr/local/bin"}
        - {name: PGHOST, value: /tmp}
        - {name: PGUSER, value: postgres}
        command:
        - sh
        - -ec
        - |
          if [ ! -e /data/base ]; then
            initdb --pgdata=/data/base --username=postgres --auth=trust --locale=C --data-checksums --no-sync
            echo 'host all all all trust' >>/data/base/pg_hba.conf
          fi
          rm -f /data/base/postmaster.pid
          exec postgres -D /data/base -k /tmp -h '*' -c jit=off -c timezone=UTC
        # The official image stops PostgreSQL with SIGINT too, which does not wait for its clients.
        lifecycle: {preStop: {exec: {command: [pg_ctl, stop, -D, /data/base, -m, fast, -W]}}}
        readinessProbe:
          exec: {command: [pg_isready, -q]}
          periodSeconds: 1
          timeoutSeconds: 10
        volumeMounts: [{name: data, mountPath: /data}]
