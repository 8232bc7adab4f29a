# Certificates are valid for one minute and every CA is rotated, while the cluster is in use. Nothing may restart, and
# no request may fail.

# count_requests NAME COMMAND...: repeats the command until told to stop. Counts results, and logs failures.
count_requests() {
  local name=$1 good=0 bad=0 out
  shift
  until [ -e "$work/load/stop" ] || [ ! -d "$work/load" ]; do
    if out=$("$@" 2>&1); then
      good=$((good + 1))
    else
      bad=$((bad + 1))
      printf '%s %s\n' "$(date +%T)" "$out" >>"$work/load/$name.failed"
    fi
  done
  echo "$good $bad" >"$work/load/$name.count"
}
write_and_read() {
  local value=$RANDOM
  "$kontiki" kv put --data-dir "$data" rotated $value && [ "$("$kontiki" kv get --data-dir "$data" --print-value-only rotated)" = $value ]
}
write_object() { "$kubectl" --request-timeout 20s patch configmap rotated -p "{\"data\":{\"value\":\"$RANDOM\"}}"; }
run_command() { says '^here$' timeout 20 "$kubectl" exec deployment/rotated -- echo here; }
use_service() { says "You've hit" curl -s -m 10 "http://$ip/"; }

create_client_targets() { # creates the objects that the clients use
  "$kubectl" create deployment rotated --image=kontiki/kubia --replicas=2 && "$kubectl" expose deployment rotated --port=80 --target-port=8080 &&
    "$kubectl" create configmap rotated && within 120 pods_ready 2 app=rotated &&
    ip=$("$kubectl" get service rotated -o 'jsonpath={.spec.clusterIP}') && within 20 use_service && write_and_read
}
start_clients() {
  ip=$("$kubectl" get service rotated -o 'jsonpath={.spec.clusterIP}')
  mkdir "$work/load"
  users=()
  count_requests store write_and_read & users+=($!)
  count_requests api write_object & users+=($!)
  count_requests exec run_command & users+=($!)
  count_requests service use_service & users+=($!)
  # These streams must stay open until the end.
  "$kubectl" exec deployment/rotated -- sh -c 'while sleep 1; do date +%s; done' >"$work/load/session" 2>&1 & streams=($!)
  "$kubectl" get configmap rotated -w -o 'jsonpath={.data.value}{"\n"}' >"$work/load/watch" 2>&1 & streams+=($!)
  "$kontiki" kv watch --data-dir "$data" rotated >"$work/load/store-watch" 2>&1 & streams+=($!)
}
streams_are_open() {
  local stream
  for stream in session watch store-watch; do
    within 20 grows "$work/load/$stream" "$(wc -c <"$work/load/$stream")" || { echo "$stream has closed:"; tail -n 3 "$work/load/$stream"; return 1; }
  done
}
grows() { [ "$(wc -c <"$1")" -gt "$2" ]; }
stop_clients() {
  touch "$work/load/stop"
  wait "${users[@]}"
  kill "${streams[@]}" 2>/dev/null
  wait "${streams[@]}" 2>/dev/null
}
no_request_failed() { # no_request_failed NAME...: each client has made enough requests, and none has failed
  local name good bad code=0
  for name; do
    read -r good bad <"$work/load/$name.count"
    echo "$name: $good requests, $bad failed"
    [ "$good" -gt 20 ] && [ "$bad" = 0 ] || { code=1; tail -n 5 "$work/load/$name.failed"; }
  done 2>&1
  return $code
}

serials() { for one in "$data"/pki/*/*.crt; do openssl x509 -in "$one" -noout -serial; done | sort -u; }
await_renewals() { # await_renewals COUNT: every certificate is renewed this many times
  local round before
  for round in $(seq "$1"); do
    before=$(serials)
    within 90 only_cas_unchanged "$before" || { echo "round $round"; return 1; }
  done
}
only_cas_unchanged() { # only the five CA certificates are unchanged
  [ "$(comm -12 <(echo "$1") <(serials) | wc -l)" = 5 ]
}

part_ca_rotation() {
  local set before ip users streams
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --members 3 --data-dir "$data"
  check 'create a Deployment, a Service, a ConfigMap and a key' create_client_targets
  before=$(component_pids)
  start_clients
  check 'certificates are now valid for one minute' says 'kv: renewed' "$kontiki" pki renew --dir "$data/pki" --all --life 1m
  check 'every certificate is renewed three times' await_renewals 3
  for set in store-peer store-client node apiserver-node apiserver; do
    check "rotate $set" says 'the old CA is no longer trusted' "$kontiki" pki rotate --dir "$data/pki" $set
  done
  check 'every certificate is renewed again' await_renewals 1
  check 'exec and watch streams are still open' streams_are_open
  stop_clients
  check 'no request has failed' no_request_failed store api exec service
  no_request_failed store api exec service | sed 's/^/      /'
  check 'nothing was restarted' diff <(echo "$before") <(component_pids)
  check 'pki verify passes' says 'certificates and keys are valid' "$kontiki" pki verify --dir "$data/pki"
  check 'kontiki down' "$kontiki" down --grace-period 0 --data-dir "$data"
  rm -rf "$work/load"
}
