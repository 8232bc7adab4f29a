# A blog that stores its posts in a database and its pictures on a volume.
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
  serviceName: db
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
      - name: postgres
        image: kontiki/blog
        imagePullPolicy: IfNotPresent
        env: [{name: PATH, value: "/usr/lib/postgresql/15/bin:/bin:/usr/local/bin"}]
        # An interrupted initdb is repeated. SIGINT makes PostgreSQL close its client sessions.
        command:
        - sh
        - -ec
        - |
          if [ ! -e /data/base ]; then
            rm -rf /data/new
            initdb --pgdata=/data/new --username=postgres --auth=trust --encoding=UTF8 --locale=C
            echo 'host all all all trust' >>/data/new/pg_hba.conf
            mv /data/new /data/base
          fi
          exec postgres -D /data/base -k /tmp -c listen_addresses='*' -c jit=off
        lifecycle: {preStop: {exec: {command: [sh, -c, 'kill -INT 1']}}}
        readinessProbe:
          exec: {command: [pg_isready, -q, -h, /tmp]}
          periodSeconds: 1
        volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: pictures}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: page}
data:
  index.php: |
    <?php
    $db = new PDO('pgsql:host=db;user=postgres;dbname=postgres');
    $db->setAttribute(PDO::ATTR_ERRMODE, PDO::ERRMODE_EXCEPTION);
    $db->exec('create table if not exists posts (id serial primary key, title text not null)');
    if ($_SERVER['REQUEST_METHOD'] === 'POST') {
      $post = $db->prepare('insert into posts (title) values (?) returning id');
      $post->execute([$_POST['title']]);
      file_put_contents('/pictures/' . $post->fetchColumn() . '.txt', $_POST['title']);
    }
    foreach ($db->query('select id, title from posts order by id') as $row) {
      echo $row['title'], ' with ', file_get_contents("/pictures/{$row['id']}.txt"), "\n";
    }
    echo "end\n";
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
      - name: php
        image: kontiki/blog
        imagePullPolicy: IfNotPresent
        command: [php8.2, -d, extension=pdo, -d, extension=pdo_pgsql, -S, '0.0.0.0:8080', /page/index.php]
        readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1}
        volumeMounts: [{name: page, mountPath: /page}, {name: pictures, mountPath: /pictures}]
      volumes:
      - {name: page, configMap: {name: page}}
      - {name: pictures, persistentVolumeClaim: {claimName: pictures}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
