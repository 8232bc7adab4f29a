# nginx in front of PostgreSQL and Redis, each with a volume.
apiVersion: v1
kind: Namespace
metadata: {name: app}
---
apiVersion: v1
kind: Service
metadata: {name: postgres, namespace: app}
spec: {selector: {app: postgres}, ports: [{port: 5432}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres, namespace: app}
spec:
  serviceName: postgres
  selector: {matchLabels: {app: postgres}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata: {labels: {app: postgres}}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
      - name: postgres
        image: postgres:debian
        command:
        - sh
        - -ec
        - |
          PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
          if [ ! -e /data/base ]; then
            rm -rf /data/new
            initdb --pgdata=/data/new --username=postgres --auth=trust --encoding=UTF8 --locale=C --no-sync
            echo 'host all all all trust' >>/data/new/pg_hba.conf
            mv /data/new /data/base
          fi
          exec postgres -D /data/base -k /tmp -c listen_addresses='*' -c jit=off
        # After SIGTERM alone, PostgreSQL waits for its clients to leave.
        lifecycle: {preStop: {exec: {command: [sh, -c, 'date >/data/pre-stop; kill -INT 1']}}}
        readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: redis, namespace: app}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis, namespace: app}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
      - name: redis
        image: redis:debian
        # It saves once an hour and on SIGTERM, so a kill loses what the test wrote.
        command: [redis-server, --dir, /data, --save, '3600 1', --protected-mode, 'no']
        readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pages, namespace: app}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: nginx, namespace: app}
spec: {type: NodePort, selector: {app: nginx}, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: nginx, namespace: app}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: nginx}}
  template:
    metadata: {labels: {app: nginx}}
    spec:
      containers:
      - name: nginx
        image: nginx:debian
        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
        volumeMounts: [{name: pages, mountPath: /var/www/html}]
      volumes: [{name: pages, persistentVolumeClaim: {claimName: pages}}]
