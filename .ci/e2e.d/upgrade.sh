# Upgrades a cluster from the first release to this one, while clients use its datastore, its API and a Service.
# EARLIER=/path/to/kontiki reuses a build of that release, which saves a few minutes.

part_upgrade_first_release() {
  local earlier=${EARLIER:-$work/earlier/kontiki} ip before chaos
  [ -n "${EARLIER:-}" ] || check 'the first release is built from the Git history' build_first_release
  check 'it starts a cluster with three datastore members' "$earlier" up --yes --members 3 --data-dir "$data"
  check 'create workloads and other objects' create_user_objects
  before=$(object_ids)
  ip=$("$kubectl" get service kept -o 'jsonpath={.spec.clusterIP}')
  check 'upgrade plan lists what would restart' says 'store-m3 +an earlier release' "$kontiki" upgrade plan --data-dir "$data"
  touch "$work/loaded"
  request_loop kubectl "$kubectl" create configmap --from-literal=a=b --request-timeout=60s & loads=$!
  request_loop store write_to_store & loads="$loads $!"
  request_loop service curl -s -m 3 "http://$ip/" & loads="$loads $!"
  use_store & chaos=$!
  check 'upgrade apply restarts the components one at a time' says 'This host runs' \
    "$kontiki" upgrade apply --yes --data-dir "$data"
  check 'a second upgrade changes nothing' says 'nothing was changed' "$kontiki" upgrade apply --yes --data-dir "$data"
  end_load
  wait $chaos
  check 'the datastore stayed consistent for its clients' chaos_run_passed
  check 'no request to the API, the datastore or the Service failed' no_request_failed_in_upgrade
  sed 's/^/      /' "$work/figures"
  check 'all objects are kept, and no pod was restarted' diff <(echo "$before") <(object_ids)
  check 'exec still works' says '^here$' "$kubectl" exec deployment/kept -- echo here
  check 'new pods start' within 60 scaled_up
  check 'down --keep-data' "$kontiki" down --keep-data --data-dir "$data"
  check 'up starts the upgraded cluster again' "$kontiki" up --isolated --yes --data-dir "$data"
  check 'the objects are unchanged' says '^blue$' "$kubectl" get configmap kept -o 'jsonpath={.data.colour}'
  check 'the pods run' within 90 pods_ready 3 app=kept
  check 'kontiki down' "$kontiki" down --grace-period 0 --data-dir "$data"
}

build_first_release() {
  mkdir "$work/earlier" && git -C "$root" archive ab31718 | tar -x -C "$work/earlier" && "$work/earlier/.ci/build"
}

create_user_objects() {
  "$kubectl" create deployment kept --image=kontiki/kubia --replicas=2 &&
    "$kubectl" expose deployment kept --port=80 --target-port=8080 &&
    "$kubectl" create configmap kept --from-literal=colour=blue &&
    "$kubectl" create secret generic kept --from-literal=key=s3cret &&
    "$kubectl" apply -f "$work/policy.yaml" &&
    within 120 pods_ready 2 app=kept
}
object_ids() { # the UIDs of objects and the IDs of containers
  "$kubectl" get deployments,replicasets,services,secrets,validatingadmissionpolicies \
    -o 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{"\n"}{end}'
  "$kubectl" get pods -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.podIP} {.status.containerStatuses[*].containerID}{"\n"}{end}'
}
scaled_up() { "$kubectl" scale deployment kept --replicas=3 && pods_ready 3 app=kept; }

members=https://127.0.0.1:2379,https://127.0.0.1:2381,https://127.0.0.1:2383
write_to_store() { "$kontiki" kv put --endpoints $members --data-dir "$data" kept $RANDOM; }
use_store() { # runs while the members restart, and checks the history afterwards
  local files=$data/pki/store-client
  "$kontiki" chaos run --endpoints $members --cacert "$files/ca.crt" --cert "$files/kv.crt" --key "$files/kv.key" \
    --time 150 --clients 3 --dir "$work/upgrade-chaos" >"$work/chaos.log" 2>&1
  echo "ended with $?" >>"$work/chaos.log"
}
chaos_run_passed() { says '^ended with 0$' cat "$work/chaos.log"; }
no_request_failed_in_upgrade() { no_downtime && [ "$(load_summary store | cut -d ' ' -f 1)" = 0 ]; }
