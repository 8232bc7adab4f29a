# Operator mistakes, invalid certificates, and components that crash or hang.

# fails_cleanly PATTERN COMMAND...: like 'fails', and the host must be unchanged.
fails_cleanly() {
  host_state >"$work/here" && fails "$@" && unchanged "$work/here" host_state
}

kubectl_as() { # kubectl_as CERTIFICATE KEY
  "$kubectl" --kubeconfig /dev/null --server https://127.0.0.1:6443 --certificate-authority "$data/pki/apiserver/ca.crt" \
    --client-certificate "$1" --client-key "$2" get nodes
}
kv_as() { # kv_as CERTIFICATE KEY
  "$kontiki" kv get a --endpoints https://127.0.0.1:2379 --cacert "$data/pki/store-client/ca.crt" --cert "$1" --key "$2"
}
expired_and_renewed() { # an expired admin certificate is reported, rejected and renewed
  local set=$data/pki/apiserver
  printf 'extendedKeyUsage=clientAuth\nkeyUsage=digitalSignature\n' >"$work/extensions"
  openssl req -new -key "$set/admin.key" -subj /O=system:masters/CN=kubernetes-admin -out "$work/old.csr" &&
    openssl x509 -req -in "$work/old.csr" -CA "$set/ca.crt" -CAkey "$set/ca.key" -set_serial 7 -days -1 \
      -extfile "$work/extensions" -out "$set/admin.crt" || return 1
  fails 'admin.crt: expired on' "$kontiki" pki verify --dir "$data/pki" &&
    within 20 fails 'expired' kubectl_as "$set/admin.crt" "$set/admin.key" &&
    says 'expired certificates were renewed' "$kontiki" up --isolated --yes --data-dir "$data" &&
    says 'certificates and keys are valid' "$kontiki" pki verify --dir "$data/pki" &&
    says 'kn1 +Ready' kubectl_as "$set/admin.crt" "$set/admin.key" &&
    says 'kn1 +Ready' "$kubectl" get nodes # the user's kubeconfig must embed the new certificate
}
# The connection may close before the TLS alert arrives, so these checks retry.
wrong_certificates() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=evil -days 1 \
    -keyout "$work/evil.key" -out "$work/evil.crt" 2>/dev/null
  local kubelet=$data/pki/apiserver-node/kn1-client
  check 'the API server rejects a certificate from another CA' within 20 fails 'unknown certificate authority' kubectl_as "$work/evil.crt" "$work/evil.key"
  check 'the datastore rejects a certificate from another CA' within 20 fails 'unknown_ca' kv_as "$work/evil.crt" "$work/evil.key"
  check "the datastore rejects a kubelet's certificate" within 20 fails 'unknown_ca' kv_as "$kubelet.crt" "$kubelet.key"
  check 'the datastore logs the subject of that certificate' grep -q 'CN=system:node:kn1' "$data/log/store-m1.log"
  check 'an expired certificate is reported, rejected and renewed' expired_and_renewed
}
another_cluster() {
  check 'a second cluster is rejected' fails_cleanly "the cluster on this host is in $data" "$kontiki" up --isolated --yes --data-dir "$work/other"
  check 'down with another data directory leaves the cluster alone' fails_cleanly "the cluster on this host is in $data" "$kontiki" down --yes --grace-period 0 --data-dir "$work/other"
  check 'a chaos run next to the cluster is rejected' fails_cleanly "the cluster on this host is in $data" \
    "$kontiki" chaos run --target cluster --dir "$work/refused"
  check 'a different member count is rejected' fails_cleanly 'has --members' "$kontiki" up --isolated --yes --members 1 --data-dir "$data"
}

pid_of() { "$kontiki" status --data-dir "$data" | awk -v name="$1" '$1 == name { print $3 }'; }
component_pids() { "$kontiki" status --data-dir "$data" | awk '$1 == "COMPONENT" { next } /^$/ { exit } $1 != "supervisor" { print $1, $3 }'; }
pod_processes() { find /sys/fs/cgroup -path '*kontiki*' -name cgroup.procs -exec cat {} + | sort -un; }
processes_are_shared() { # components that share a process have one PID; each datastore member has its own
  diff <(printf '%s\n' 3 1 1 1) <(
    for part in store- '(apiserver|controllers|scheduler)' kn1/'(kubelet|proxy)' kn2/'(kubelet|proxy)'; do
      component_pids | grep -E "^$part" | awk '{ print $2 }' | sort -u | wc -l
    done)
}
separate_processes() { # one process per component: one is killed alone, and a restart in shared mode keeps the data
  "$kontiki" up --isolated --yes --processes separate --data-dir "$data" && api_server_restarts_alone && writer &&
    "$kontiki" down --keep-data --data-dir "$data" &&
    "$kontiki" up --isolated --yes --processes shared --data-dir "$data" &&
    within 60 says '^2$' starts_of_writer &&
    says "^scheduler $(pid_of store-m1)\$" component_pids && "$kontiki" down --yes --grace-period 0 --data-dir "$data"
}
api_server_restarts_alone() { # the controllers and the scheduler keep running when the API server is killed
  controller_pids >"$work/pids" && survives apiserver && unchanged "$work/pids" controller_pids
}
controller_pids() { component_pids | grep -E '^(controllers|scheduler) '; }
shim_killed() { # containerd forgets the sandbox and leaves its socket, which 'down' must remove
  local sandbox
  "$kubectl" run orphan --image=kontiki/kubia --overrides='{"spec":{"nodeName":"kn1","terminationGracePeriodSeconds":1}}' &&
    within 60 pods_ready 1 run=orphan || return 1
  sandbox=$(ctr -a "$data/nodes/kn1/containerd.sock" -n k8s.io containers ls -q \
    'labels."io.kubernetes.pod.name"==orphan,labels."io.cri-containerd.kind"==sandbox')
  kill -9 "$(pgrep -f -- "-id $sandbox -address $data/")" &&
    within 60 says '^1/true$' "$kubectl" get pod orphan -o 'jsonpath={.status.containerStatuses[0].restartCount}/{.status.containerStatuses[0].ready}' &&
    "$kubectl" delete pod orphan
}
supervisor_killed() {
  local parts pods
  parts=$(component_pids) pods=$(pod_processes)
  [ -n "$parts" ] && [ -n "$pods" ] || { echo 'no component or no pod runs'; return 1; }
  kill -9 "$(pid_of supervisor)"
  within 10 fails "supervisor: not running: './kontiki up' restarts it" "$kontiki" status --data-dir "$data" &&
    "$kontiki" up --isolated --yes --data-dir "$data" && within 20 "$kontiki" status --data-dir "$data" &&
    diff <(echo "$parts") <(component_pids) && diff <(echo "$pods") <(pod_processes) && survives kn1/proxy
}

part_process_failures() {
  check 'with --processes separate, each component is a process' separate_processes
  check 'a cluster stays consistent while its components are killed' chaos_run_is_valid
}

# Runs 'kontiki chaos' on a new cluster whose components are killed and paused.
chaos_run_is_valid() {
  local said code
  said=$("$kontiki" chaos run --target cluster --time 30 --calm 5 --faults kill,terminate,pause --seed 7 \
    --clients 4 --dir "$work/chaos" 2>&1)
  code=$?
  printf '%s\n' "$said" | tail -n 14
  # On a slow host, a checker may have too few operations to decide. No checker may report a violation.
  [ $code = 0 ] || { grep -qE '^valid +convergence' <<<"$said" && ! grep -q INVALID <<<"$said"; }
}
