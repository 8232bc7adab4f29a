# Three control planes and two workers. A control plane fails under load while requests continue. It is then replaced,
# upgraded and removed. Finally, the cluster is restored from a backup. With PACKAGE=FILE the machines run that package.

part_high_availability() {
  local machine number=0 key join kontiki=$kontiki installed=
  unpack_package
  new_switch
  for machine in alpha beta gamma delta epsilon; do
    number=$((number + 1))
    new_machine $machine 10.201.0.$number
    machine_state $machine >"$work/$machine.before"
  done
  check 'init prints the join command for control planes' says '--control-plane --certificate-key [0-9a-f]{64}$' \
    in_machine alpha "$kontiki" init --yes --upload-certs --apiserver-arg service-node-port-range=20000-32767
  key=$(in_machine alpha "$kontiki" init phase upload-certs | tail -n 1)
  join=$(control_plane_join_args alpha "$key")
  check 'a wrong certificate key is rejected' fails 'does not decrypt the uploaded control-plane certificates' \
    in_machine beta "$kontiki" ${join% *} "$(printf '0%.0s' {1..64})"
  check 'a second control plane joins' says 'node beta and a control plane' in_machine beta "$kontiki" $join
  check "it has the flags of the first one" in_machine beta pgrep -f -- '[-]-service-node-port-range=20000-32767'
  check 'its datastore member is a learner' says 'beta \(10.201.0.2\) is a learner \(non-voting\)' in_machine beta "$kontiki" status
  write_join_config gamma 10.201.0.3 $join
  check 'a third control plane joins with a kubeadm file' says 'node gamma and a control plane' in_machine gamma "$kontiki" join --config /var/lib/join.yaml
  check 'a second join changes nothing' says 'nothing was changed' in_machine gamma "$kontiki" $join
  check 'the datastore tolerates the loss of one member' within 30 tolerates_one_failure alpha
  check 'every control plane is a node' control_planes_are_nodes
  check 'every control plane knows all API servers' within 40 api_servers_are_known
  check 'one API server relays the metrics of all control planes' within 90 metrics_are_relayed kube-scheduler/10.201.0.3:10259
  check 'a worker joins' says 'This host is node delta' in_machine delta "$kontiki" ${join%% --control-plane*}
  check 'another worker joins phase by phase' joined_in_phases epsilon ${join%% --control-plane*}
  check 'a Service with pods on two control planes' two_pods
  check 'a StatefulSet with volumes on the workers' start_ledger
  check 'a StatefulSet with a pod on the machine that will fail' start_guest
  begin_load
  check 'kubectl keeps working when the local API server is killed' local_api_server_fails
  check 'kubectl and the Service keep working when a machine fails' machine_fails
  check 'the StatefulSet pod is not replaced while its state is unknown' guest_is_not_replaced
  check 'the machine is replaced by one with an empty disk' replace_control_plane
  check 'the StatefulSet pod is replaced now' within 120 guest_is_replaced
  end_load
  check 'the outage was brief' outage_was_brief
  prepare_next_release
  begin_load
  check 'the machines are upgraded one at a time' upgrade_all
  end_load
  check 'no request failed during the upgrade' no_downtime
  sed 's/^/      /' "$work/figures"
  check 'Secrets are encrypted at rest, and the key is rotated' rotate_encryption_key
  check 'a lost control plane is removed from another machine' remove_lost_control_plane
  check 'a running control plane removes itself, and the last one keeps running' remove_running_control_plane
  check 'the pods on the workers were never restarted' ledger_kept
  check 'backup create saves the cluster' create_backup
  check 'reset on the last control plane removes the cluster' says 'The cluster is removed' in_machine alpha "$kontiki" reset --yes
  check 'nothing is left on alpha' within 10 machine_is_clean alpha
  check 'its disk is wiped, except for the backup' wipe_control_plane
  check 'backup restore recreates the cluster' restore_backup
  check 'the restored Secret is encrypted and readable' secret_is_restored
  check 'a revoked certificate stays revoked' still_revoked
  check 'the workers reconnect by themselves, with their pods' workers_reconnect
  for machine in epsilon delta alpha; do
    check "reset $machine" in_machine $machine "$kontiki" reset --yes
    check "nothing is left on $machine" within 10 machine_is_clean $machine
  done
  stop_machines
}

control_plane_join_args() { # control_plane_join_args MACHINE KEY: the join command, without the program name
  in_machine "$1" "$kontiki" token create --print-join-command --certificate-key "$2" | sed 's/^[^ ]* //'
}
kubectl_on() { # kubectl_on MACHINE ARGUMENT...
  local machine=$1
  shift
  in_machine "$machine" "$kubectl" --kubeconfig /var/lib/kontiki/admin.kubeconfig "$@"
}
tolerates_one_failure() { says 'Datastore: 3 members.*survives the loss of 1\.$' in_machine "$1" "$kontiki" status; }
control_planes_are_nodes() {
  local machine
  for machine in alpha beta gamma; do says "$machine +Ready +control-plane" kubectl_on beta get nodes || return 1; done
}
api_servers_are_known() {
  local machine
  for machine in alpha beta gamma; do
    [ "$(grep -c '^10.201.0.[123]:6443$' "$work/$machine/kontiki/kubeconfig/servers")" = 3 ] || return 1
  done
  says '10.201.0.1,10.201.0.2,10.201.0.3' kubectl_on gamma get endpointslices kubernetes
}
two_pods() {
  local node
  for node in beta gamma; do
    kubectl_on beta run web-$node --image=kontiki/kubia --image-pull-policy=IfNotPresent --labels=app=web \
      --overrides="{\"spec\":{\"nodeName\":\"$node\"}}" || return 1
  done
  kubectl_on beta expose pod web-beta --name web --selector app=web --port 80 --target-port 8080 &&
    kubectl_on beta wait --for=condition=Ready pod/web-beta pod/web-gamma --timeout=60s &&
    kubectl_on beta get service web -o 'jsonpath={.spec.clusterIP}' >"$work/service" &&
    within 20 says 'hit web-' in_machine gamma curl -s -m 3 "http://$(cat "$work/service")/"
}

joined_in_phases() { # joined_in_phases MACHINE join ARGUMENT...
  local phase=(in_machine "$1" "$kontiki" join phase) own=$work/$1/kontiki
  "${phase[@]}" preflight "${@:3}" && [ ! -e "$own" ] && "${phase[@]}" certs "${@:3}" && [ ! -e "$own/log" ] &&
    says "This host is node $1" "${phase[@]}" kubelet-start
}
stateful_on() { # stateful_on NAME CLAIMS VOLUMES NODE...: one pod on each node, which records every start
  kubectl_on beta label node "${@:4}" "$1=here" || return 1
  kubectl_on beta create -f - <<YAML && kubectl_on beta rollout status "statefulset/$1" --timeout=120s
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $1}
spec:
  serviceName: $1
  replicas: $(($# - 3))
  selector: {matchLabels: {app: $1}}
  volumeClaimTemplates: [$2]
  template:
    metadata: {labels: {app: $1}}
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector: {$1: here}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: $1}}}
      volumes: [$3]
      containers:
      - name: main
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        command: [sh, -c, 'echo -n "started " >>/data/starts; sleep 36000']
        volumeMounts: [{name: data, mountPath: /data}]
YAML
}
start_ledger() {
  stateful_on ledger '{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}}' '' delta epsilon
}
ledger_kept() {
  local pod
  for pod in ledger-0 ledger-1; do
    within 60 says '^started $' kubectl_on alpha exec $pod -- cat /data/starts || return 1
  done
}
guest_uid() { kubectl_on beta get pod guest-0 -o 'jsonpath={.metadata.uid}'; }
start_guest() { stateful_on guest '' '{name: data, emptyDir: {}}' alpha && guest_uid >"$work/guest"; }
guest_is_not_replaced() { # even though it is deleted and another node has room for it
  kubectl_on beta label node delta guest=here && kubectl_on beta delete pod guest-0 --wait=false &&
    within 240 says 'alpha +NotReady' kubectl_on beta get node alpha && says "^$(cat "$work/guest")$" guest_uid
}
guest_is_replaced() { says 'guest-0 +1/1 +Running' kubectl_on beta get pod guest-0 && [ "$(guest_uid)" != "$(cat "$work/guest")" ]; }

# Sends kubectl writes and Service requests continuously, and records when each starts and ends, in milliseconds.
begin_load() {
  touch "$work/loaded"
  request_loop kubectl kubectl_on beta create configmap --from-literal=a=b --request-timeout=10s &
  loads=$!
  request_loop service in_machine gamma curl -s -m 3 "http://$(cat "$work/service")/" &
  loads="$loads $!"
}
request_loop() { # request_loop KIND COMMAND...: for kubectl, appends a unique object name
  local kind=$1 begun result name=
  shift
  while [ -e "$work/loaded" ]; do
    [ "$kind" != kubectl ] || name=load-$RANDOM$RANDOM
    begun=$(date +%s%3N)
    result=ok
    "$@" $name >>"$work/$kind.out" 2>&1 || result=failed
    echo "$result $begun $(date +%s%3N)"
    sleep 0.1
  done >"$work/$kind.load"
}
end_load() {
  rm -f "$work/loaded"
  wait $loads
}
# load_summary KIND: prints failed requests, all requests, the longest outage in ms and the slowest success in ms.
load_summary() {
  awk '{ took = $3 - $2 }
    $1 == "ok" { if (since && $3 - since > worst) worst = $3 - since; since = 0; if (took > slow) slow = took }
    $1 != "ok" { failed++; if (!since) since = $2 }
    END { if (since && $3 - since > worst) worst = $3 - since; print failed + 0, NR, worst + 0, slow + 0 }' "$work/$1.load"
}
print_load_summary() {
  local kind
  for kind in kubectl service store; do
    [ ! -e "$work/$kind.load" ] || load_summary $kind | { read -r failed all worst slow
      echo "$kind: $failed of $all failed, for $worst ms at most; the slowest success took $slow ms"; }
  done | tee -a "$work/figures"
  tail -n 5 "$work/kubectl.out"
}
requests_continue() { # requests_continue KIND: waits for five more successful requests
  local before=${2:-$(grep -c ok "$work/$1.load")}
  within 40 successes_reach "$1" $((before + 5))
}
successes_reach() { [ "$(grep -c ok "$work/$1.load")" -ge "$2" ]; }
outage_was_brief() { # kubectl may lose requests in flight, and those during the failover
  local failed all worst slow
  print_load_summary
  read -r failed all worst slow <<<"$(load_summary kubectl)"
  [ "$failed" -le 8 ] && [ "$worst" -le 6000 ] && [ "$(load_summary service | cut -d ' ' -f 1)" = 0 ]
}
no_downtime() { print_load_summary; [ "$(load_summary kubectl | cut -d ' ' -f 1)" = 0 ] && [ "$(load_summary service | cut -d ' ' -f 1)" = 0 ]; }

local_api_server_fails() {
  local process
  process=$(in_machine beta "$kontiki" status | awk '$1 == "apiserver" { print $3 }')
  in_machine beta kill -9 "$process" && requests_continue kubectl && requests_continue service &&
    within 60 says 'apiserver +running' in_machine beta "$kontiki" status
}
machine_fails() { stop_machine alpha >/dev/null; requests_continue kubectl && requests_continue service; }
new_alpha() {
  rm -rf "$work/alpha" "$work"/alpha.p*
  within 10 fails 'does not exist' nsenter --net --target "$switch" ip link show alpha && new_machine alpha 10.201.0.1 || return 1
  machine_state alpha >"$work/alpha.before"
}
replace_control_plane() {
  local key
  new_alpha || return 1
  key=$(in_machine beta "$kontiki" init phase upload-certs | tail -n 1) || { echo "$key"; return 1; }
  says 'node alpha and a control plane' in_machine alpha "$kontiki" $(control_plane_join_args beta "$key") && within 30 tolerates_one_failure beta
}
# Makes a copy of this build with another version. It starts more slowly, because an AOT cache needs the same class path.
prepare_next_release() {
  local file run=$root/node/executable/target/run
  [ -z "${installed:-}" ] || run=$installed/usr/lib/kontiki/run
  mkdir -p "$work/next/run" "$work/next/named/kontiki/node/host"
  printf 'version=99.0.0\ncommit=other\n' >"$work/next/named/kontiki/node/host/version.properties"
  cp "${installed:-}$kontiki" "$work/next"
  cp "$run/java" "$work/next/run"
  for file in args kv.args; do
    sed "s|^\"/|\"$work/next/named:/|" "$run/$file" >"$work/next/run/$file"
  done
}
upgrade_all() {
  local machine
  for machine in beta gamma alpha; do
    says 'control-plane .*apiserver' in_machine $machine "$work/next/kontiki" upgrade plan &&
      says 'This host runs 99.0.0' in_machine $machine "$work/next/kontiki" upgrade apply &&
      says 'nothing was changed' in_machine $machine "$work/next/kontiki" upgrade apply || return 1
  done
  for machine in delta epsilon; do
    says 'This host runs 99.0.0' in_machine $machine "$work/next/kontiki" upgrade node || return 1
  done
}
rotate_encryption_key() {
  kubectl_on beta create secret generic hidden --from-literal=a=hunter2 &&
    says '^key1: ' in_machine alpha "$kontiki" secrets status &&
    says 'encrypted with key2' in_machine gamma "$kontiki" secrets rotate &&
    says '^key2: ' in_machine beta "$kontiki" secrets status &&
    says '^hunter2$' kubectl_on alpha get secret hidden -o 'go-template={{.data.a | base64decode}}'
}

remove_lost_control_plane() {
  fails 'is still running: run' in_machine alpha "$kontiki" reset --lost beta || return 1
  stop_machine gamma >/dev/null
  says 'Removed gamma from the cluster' in_machine alpha "$kontiki" reset --lost gamma &&
    says 'Datastore: 2 members.*It tolerates no member failure' in_machine alpha "$kontiki" status &&
    fails 'NotFound' kubectl_on alpha get node gamma
}
remove_running_control_plane() {
  says 'keeps running on its other control planes' in_machine beta "$kontiki" reset --yes && within 10 machine_is_clean beta &&
    says 'Datastore: 1 member' in_machine alpha "$kontiki" status && fails 'NotFound' kubectl_on alpha get node beta
}

create_backup() {
  echo 'correct horse battery staple' >"$work/alpha/phrase"
  in_machine alpha "$kontiki" pki issue apiserver eve --out "$work" && says eve as_eve &&
    in_machine alpha "$kontiki" pki revoke apiserver/eve || return 1
  kubectl_on alpha create configmap precious --from-literal=a=b &&
    says 'is saved in' in_machine alpha "$kontiki" backup create /var/lib/saved --passphrase-file /var/lib/phrase &&
    fails '^0$' grep -ac precious "$work/alpha/saved" &&
    fails 'there is a cluster in' in_machine alpha "$kontiki" backup restore /var/lib/saved --passphrase-file /var/lib/phrase &&
    fails 'cannot be written to .*No space left on device; the partial file was removed' backup_to_full_disk
}
backup_to_full_disk() {
  in_machine alpha bash -c "mkdir -p /run/small && mount -t tmpfs -o size=16k small /run/small &&
    '$kontiki' backup create /run/small/saved --passphrase-file /var/lib/phrase
    code=\$?; ls -A /run/small; umount /run/small; rmdir /run/small; exit \$code"
}
wipe_control_plane() {
  mv "$work"/alpha/{saved,phrase} "$work" || return 1
  stop_machine alpha >/dev/null
  new_alpha && mv "$work"/{saved,phrase} "$work/alpha"
}
restore_backup() {
  echo 'another phrase' >"$work/alpha/wrong"
  head -c -1000 "$work/alpha/saved" >"$work/alpha/cut"
  fails 'damaged or truncated' in_machine alpha "$kontiki" backup restore /var/lib/cut --passphrase-file /var/lib/phrase &&
    fails 'the passphrase is wrong' in_machine alpha "$kontiki" backup restore /var/lib/saved --passphrase-file /var/lib/wrong &&
    in_machine alpha "$kontiki" backup restore /var/lib/saved --passphrase-file /var/lib/phrase --yes &&
    says '^b$' kubectl_on alpha get configmap precious -o 'jsonpath={.data.a}' &&
    says 'alpha +Ready' kubectl_on alpha get nodes
}
secret_is_restored() {
  says '^key2: ' in_machine alpha "$kontiki" secrets status &&
    says '^hunter2$' kubectl_on alpha get secret hidden -o 'go-template={{.data.a | base64decode}}'
}
as_eve() {
  in_machine alpha curl -sS -m 10 --cacert /var/lib/kontiki/pki/apiserver/ca.crt --cert "$work/eve.crt" --key "$work/eve.key" \
    https://10.201.0.1:6443/api/v1/pods
}
still_revoked() { fails '^curl: \(' as_eve && within 10 grep -rh 'CN=eve was revoked' "$work/alpha/kontiki/log"; }
workers_reconnect() { # the backup lists them as Ready, so check that they run new pods
  local pod
  ledger_kept && kubectl_on alpha delete pod ledger-0 ledger-1 --timeout=180s || return 1
  for pod in ledger-0 ledger-1; do
    within 180 says '^started started $' kubectl_on alpha exec $pod -- cat /data/starts || return 1
  done
}

# Writes a join command as a kubeadm JoinConfiguration to /var/lib/join.yaml on the machine.
write_join_config() { # write_join_config MACHINE ADDRESS join SERVER --token TOKEN --discovery-token-ca-cert-hash HASH [--control-plane --certificate-key KEY]
  cat >"$work/$1/join.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta3
kind: JoinConfiguration
caCertPath: /etc/kubernetes/pki/ca.crt
discovery:
  bootstrapToken:
    apiServerEndpoint: $4
    token: $6
    caCertHashes:
    - $8
    unsafeSkipCAVerification: false
  timeout: 5m0s
  tlsBootstrapToken: $6
nodeRegistration:
  criSocket: unix:///var/run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs:
    node-ip: $2
  name: $1
  taints: null
YAML
  [ $# -lt 11 ] || cat >>"$work/$1/join.yaml" <<YAML
controlPlane:
  certificateKey: "${11}"
  localAPIEndpoint:
    advertiseAddress: $2
    bindPort: 6443
YAML
}

# With PACKAGE=FILE, a .deb or .tar.gz from .ci/package, new machines have that package installed. The caller declares
# the variables 'installed' and 'kontiki'.
unpack_package() {
  [ -n "${PACKAGE:-}" ] || return 0
  installed=$work/package kontiki=/usr/bin/kontiki
  mkdir -p "$installed"
  case $PACKAGE in
    *.deb) check 'the package is unpacked' dpkg-deb --extract "$PACKAGE" "$installed" ;;
    *) check 'the package is unpacked' tar -xzf "$PACKAGE" -C "$installed" ;;
  esac
}

metrics_are_relayed() { # metrics_are_relayed JOB/INSTANCE: that target is listed, and all targets respond
  local paths path
  paths=$(kubectl_on_alpha get --raw /metrics/targets | grep -o '/metrics/targets/[^"]*')
  grep -F "/$1/" <<<"$paths" || return 1
  for path in $paths; do kubectl_on_alpha get --raw "$path" >/dev/null || return 1; done
}
