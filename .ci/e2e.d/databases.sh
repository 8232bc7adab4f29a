# Data that a database has written survives whatever happens to its pods.

part_databases() {
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --data-dir "$data"
  check 'the nodes import an image with PostgreSQL and PHP' blog_image
  check 'the blog stores posts in its database and pictures on its volume' blog
  check 'the data survives deleting the pods' survives_pod_deletion
  check 'the data survives draining the nodes' survives_drain
  check 'the data survives restarting the nodes' survives_restart
  check 'kontiki ctl shows a PVC with its free space, node and pod' within 70 \
    says 'data-db-0 +Bound +1Gi +[0-9.]+[KMGT]i +standard +kn[12] +db-0' "$kontiki" ctl claims
  check 'a cloned PVC keeps its data after the source is deleted' clone_keeps_data
  check 'StatefulSet pods get their own volumes back after scaling down and up' stateful_set_keeps_volumes
  check 'committed transactions survive killing the database under load' killed_under_load
  [ ! -e "$work/figures" ] || sed 's/^/      /' "$work/figures"
  check 'a node reports why it cannot mount an NFS volume' nfs_error_is_reported
  check 'a deleted PV and its directory are removed once the PVC is deleted' pv_deletion_waits
  stop_cluster
}

blog_image() {
  "$root/tests/tools/installing/image" docker.io/kontiki/blog:latest "$work/blog.tar" postgresql-15 php-cli php-pgsql && import_image
}
import_image() {
  local node
  for node in kn1 kn2; do
    ctr -a "$data/nodes/$node/containerd.sock" -n k8s.io images import "$work/blog.tar" || return 1
  done
}

page() { curl -s -m 5 "http://$("$kubectl" get service web -o 'jsonpath={.spec.clusterIP}')/" "$@"; }
blog_shows() { # blog_shows COUNT: the page shows this many posts, each with its picture
  local shown
  shown=$(page) || return 1
  diff <(seq "$1" | sed 's/.*/post & with post &/'; echo end) <(printf '%s\n' "$shown")
}
blog_is_ready() { within "${1:-90}" pods_ready 1 app=db && within 60 pods_ready 1 app=web; }

blog() {
  "$kubectl" apply -f "$root/.ci/e2e.d/blog.yaml" && blog_is_ready && within 20 blog_shows 0 &&
    page -d 'title=post 1' && blog_shows 1
}
survives_pod_deletion() {
  "$kubectl" delete pod --all && blog_is_ready && within 20 blog_shows 1 && page -d 'title=post 2' &&
    "$kubectl" delete pod --all --force --grace-period=0 && blog_is_ready && within 20 blog_shows 2
}
survives_drain() { # the volumes are local, so the pods stay Pending until their nodes are uncordoned
  local node
  for node in kn1 kn2; do
    "$kubectl" drain $node --ignore-daemonsets --delete-emptydir-data --timeout=60s || return 1
  done
  within 30 says 'db-0 +0/1 +Pending' "$kubectl" get pods && "$kubectl" uncordon kn1 kn2 &&
    blog_is_ready && within 20 blog_shows 2 && page -d 'title=post 3' && blog_shows 3
}
survives_restart() { # the images must be imported again
  "$kontiki" down --keep-data --data-dir "$data" && "$kontiki" up --isolated --yes --data-dir "$data" && import_image &&
    blog_is_ready 120 && within 60 blog_shows 3 && page -d 'title=post 4' && blog_shows 4
}

clone_pvc() { # clone_pvc SOURCE NAME: creates a clone of a PVC, and a pod of the same name that mounts it
  sed 's/^    //' <<YAML | "$kubectl" create -f - && within 60 pods_ready 1 "app=$2"
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: $2}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
      dataSource: {kind: PersistentVolumeClaim, name: $1}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: $2, labels: {app: $2}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: data, persistentVolumeClaim: {claimName: $2}}]
      containers:
      - name: reader
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        command: [sh, -c, 'sleep 3600']
        volumeMounts: [{name: data, mountPath: /data}]
YAML
}
clone_keeps_data() {
  local volume
  clone_pvc pictures first && clone_pvc first second &&
    volume=$("$kubectl" get pvc first -o 'jsonpath={.spec.volumeName}') &&
    "$kubectl" delete pod first && "$kubectl" delete pvc first && within 40 fails 'not found' "$kubectl" get pv "$volume" &&
    says '^post 1$' "$kubectl" exec second -- cat /data/1.txt && says ' 1000 +1000 ' "$kubectl" exec second -- ls -ln /data/1.txt &&
    "$kubectl" exec second -- sh -c 'echo other >/data/1.txt' && blog_shows 4 &&
    "$kubectl" delete pod second && "$kubectl" delete pvc second
}

volumes_record() { # volumes_record EXPECTED: the pod names written on each volume, in ordinal order
  local number
  [ "$1" = "$(for number in 0 1 2; do "$kubectl" exec three-$number -- cat /data/starts | tr '\n' ' '; done)" ]
}
stateful_set_keeps_volumes() {
  sed 's/^    //' <<'YAML' | "$kubectl" create -f - && within 60 pods_ready 3 app=three || return 1
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: three}
    spec:
      replicas: 3
      serviceName: three
      selector: {matchLabels: {app: three}}
      volumeClaimTemplates:
      - metadata: {name: data}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
      template:
        metadata: {labels: {app: three}}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: writer
            image: kontiki/kubia
            imagePullPolicy: IfNotPresent
            command: [sh, -c, 'hostname >>/data/starts; sleep 3600']
            volumeMounts: [{name: data, mountPath: /data}]
YAML
  within 10 volumes_record 'three-0 three-1 three-2 ' &&
    "$kubectl" scale statefulset three --replicas=0 && within 60 pods_ready 0 app=three &&
    within 30 says '^3$' sh -c "'$kubectl' get pvc -o name | grep -c /data-three-" &&
    "$kubectl" scale statefulset three --replicas=3 && within 90 pods_ready 3 app=three &&
    within 10 volumes_record 'three-0 three-0 three-1 three-1 three-2 three-2 ' &&
    "$kubectl" delete statefulset three && within 30 pods_ready 0 app=three &&
    "$kubectl" delete pvc data-three-0 data-three-1 data-three-2
}

in_db() { "$kubectl" exec db-0 -- "$@"; }
query() { in_db psql -h /tmp -U postgres -At -c "$1" bench; }
acknowledged() { "$kubectl" logs bench | awk '/actually processed/ { sum += $6 } END { print sum + 0 }'; }
await_transactions() { [ "$(acknowledged)" -ge "$1" ] || { "$kubectl" logs bench | tail -n 5; return 1; }; }
run_has_just_started() { # a fault between two runs of pgbench, or at the end of one, would interrupt nothing
  says '^4$' query "select count(*) from pg_stat_activity where application_name = 'pgbench' and backend_start > now() - interval '2 s'"
}
delete_db() { "$kubectl" delete pod db-0 "$@"; }
crash_db() { # PostgreSQL restarts and recovers when one of its processes dies
  local process
  process=$(query "select pid from pg_stat_activity where backend_type = 'checkpointer'") && in_db kill -9 "$process"
}
# Runs pgbench as a user would, without timeouts. Each transaction adds a row to the history table, and adds the same
# amount to an account, a teller and a branch.
killed_under_load() {
  local strike before known cut lines
  in_db createdb -h /tmp -U postgres bench && in_db pgbench -h /tmp -U postgres -i -q bench &&
    "$kubectl" run bench --image=kontiki/blog --image-pull-policy=IfNotPresent --restart=Never --command -- sh -c '
      trap "stop=1" TERM
      while [ -z "$stop" ]; do
        /usr/lib/postgresql/15/bin/pgbench -h db -U postgres -n -c 4 -T 8 bench 2>&1 | grep -E "processed|error|aborted;"
        sleep 0.3
      done' && within 60 await_transactions 100 || return 1
  for strike in delete_db 'delete_db --force --grace-period=0' crash_db 'delete_db --grace-period=1' delete_db; do
    before=$(acknowledged)
    echo "after $before transactions: $strike"
    within 30 run_has_just_started && $strike && within 90 pods_ready 1 app=db && within 40 await_transactions $((before + 100)) || return 1
  done
  "$kubectl" exec bench -- kill 1 && within 30 says Succeeded "$kubectl" get pod bench -o 'jsonpath={.status.phase}' || return 1
  known=$(acknowledged) cut=$("$kubectl" logs bench | grep -c 'aborted;') lines=$(query 'select count(*) from pgbench_history')
  echo "$known transactions acknowledged, $lines in the database, $cut runs interrupted" | tee "$work/figures"
  # When a connection breaks, the client's last transaction may be committed without being acknowledged.
  [ "$cut" -ge 3 ] && [ "$lines" -ge "$known" ] && [ "$lines" -le $((known + 4 * cut)) ] &&
    says '^t$' query 'select h = a and h = t and h = b from (select sum(delta) h from pgbench_history) h,
      (select sum(abalance) a from pgbench_accounts) a, (select sum(tbalance) t from pgbench_tellers) t,
      (select sum(bbalance) b from pgbench_branches) b' &&
    "$kubectl" delete pod bench && within 20 blog_shows 4
}

nfs_error_is_reported() {
  "$kubectl" run shared --image=kontiki/kubia --overrides='{"spec":{"volumes":[{"name":"v","nfs":{"server":"127.0.0.1","path":"/none"}}],
    "containers":[{"name":"shared","image":"kontiki/kubia","imagePullPolicy":"IfNotPresent","volumeMounts":[{"name":"v","mountPath":"/v"}]}]}}' &&
    within 30 says '"nfs" volumes|cannot mount 127.0.0.1:/none' "$kubectl" describe pod shared &&
    "$kubectl" delete pod shared
}
pv_deletion_waits() {
  local volume
  volume=$("$kubectl" get pvc pictures -o 'jsonpath={.spec.volumeName}')
  "$kubectl" delete pv "$volume" --wait=false && within 10 says Terminating "$kubectl" get pv "$volume" &&
    blog_shows 4 && says . ls -d "$data"/nodes/*/volumes/"$volume" && "$kubectl" delete deployment web &&
    within 30 pods_ready 0 app=web && "$kubectl" delete pvc pictures &&
    within 30 fails 'not found' "$kubectl" get pv "$volume" && fails 'No such file' ls -d "$data"/nodes/*/volumes/"$volume"
}
