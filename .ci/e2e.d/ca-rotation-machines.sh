# Every CA is rotated on three control planes and a worker, under the load of ca-rotation.sh. Then machines lose power
# during a rotation.

part_ca_rotation_machines() {
  local set machine number=0 ip users streams before key join
  new_switch
  for machine in alpha beta gamma delta; do
    number=$((number + 1))
    new_machine $machine 10.201.0.$number
  done
  check 'init starts a control plane' in_machine alpha "$kontiki" init --yes --upload-certs
  key=$(in_machine alpha "$kontiki" init phase upload-certs | tail -n 1)
  join=$(control_plane_join_args alpha "$key")
  check 'a second control plane joins' says 'node beta and a control plane' in_machine beta "$kontiki" $join
  write_join_config gamma 10.201.0.3 $join
  check 'a third control plane joins with a kubeadm file' says 'node gamma and a control plane' in_machine gamma "$kontiki" join --config /var/lib/join.yaml
  write_join_config delta 10.201.0.4 ${join%% --control-plane*}
  check 'a worker joins with a kubeadm file' says 'This host is node delta' in_machine delta "$kontiki" join --config /var/lib/join.yaml
  check 'the datastore tolerates the loss of one member' within 30 tolerates_one_failure alpha
  write_alpha_wrappers
  check 'create a Deployment, a Service, a ConfigMap and a key' on_alpha create_client_targets
  before=$(all_component_pids)
  on_alpha start_clients
  for set in store-peer store-client node apiserver-node apiserver; do
    check "rotate $set" says 'the old CA is no longer trusted' in_machine alpha "$kontiki" pki rotate $set
  done
  check 'exec and watch streams are still open' streams_are_open
  stop_clients
  check 'no request has failed' no_request_failed store api exec service
  no_request_failed store api exec service | sed 's/^/      /'
  check 'nothing was restarted' diff <(echo "$before") <(all_component_pids)
  check 'a rotation waits for a machine that lost power' rotation_waits_for gamma 10.201.0.3 alpha
  check 'a rotation resumes after its own machine lost power' rotation_resumes beta 10.201.0.2
  for machine in alpha beta gamma delta; do
    check "pki verify passes on $machine" says 'certificates and keys are valid' in_machine $machine "$kontiki" pki verify
  done
  check 'pki list shows the certificates of all machines' lists_all
  rm -rf "$work/load"
  stop_machines
}

# Writes wrappers that run kontiki, kubectl and curl on alpha, in its cgroups, from which Java reads its memory limit.
write_alpha_wrappers() {
  local name
  mkdir -p "$work/there"
  for name in "$kontiki" "$(command -v "$kubectl")" "$(command -v curl)"; do
    cat >"$work/there/${name##*/}" <<SH
#!/bin/sh
exec nsenter --all --target $(cat "$work/alpha.pid") -- env HOME=/root KUBECONFIG=/var/lib/kontiki/admin.kubeconfig sh -c '
  for group in /sys/fs/cgroup/cgroup.procs /sys/fs/cgroup/*/cgroup.procs; do echo \$\$ >\$group; done 2>/dev/null
  exec "\$@"' sh "$name" "\$@"
SH
  done
  chmod +x "$work/there"/*
}
on_alpha() {
  local kontiki=$work/there/${kontiki##*/} kubectl=$work/there/${kubectl##*/} data=/var/lib/kontiki PATH=$work/there:$PATH
  "$@"
}
all_component_pids() {
  local machine
  for machine in alpha beta gamma delta; do in_machine $machine "$kontiki" status | awk '$2 == "running" { print $1, $3 }'; done
}

# begin_rotation SET MACHINE: returns once the machine trusts both CAs. The rotation is detached from this shell,
# because waiting for a machine to stop would otherwise wait for the rotation too.
begin_rotation() {
  (in_machine "$2" "$kontiki" pki rotate "$1" >"$work/rotation" 2>&1 &)
  within 60 grep -q 'both the old and the new CA are trusted' "$work/rotation"
}
rotation_waits_for() { # rotation_waits_for MACHINE ADDRESS ROTATING
  begin_rotation store-peer "$3" && stop_machine "$1" >/dev/null &&
    within 60 grep -q "waiting for .*node $1" "$work/rotation" && power_on "$1" "$2" &&
    within 120 says 'the old CA is no longer trusted' cat "$work/rotation"
}
rotation_resumes() { # interrupted MACHINE ADDRESS
  begin_rotation store-client "$1" && stop_machine "$1" >/dev/null && power_on "$1" "$2" &&
    says 'the old CA is no longer trusted' in_machine "$1" "$kontiki" pki rotate store-client
}

lists_all() {
  says 'gamma +apiserver +.* apiserver-node$' in_machine alpha "$kontiki" pki list &&
    says 'delta +delta +.* node$' in_machine alpha "$kontiki" pki list &&
    in_machine alpha "$kontiki" pki list --warn 30d &&
    fails 'warning: apiserver-node/delta of delta expires on' in_machine alpha "$kontiki" pki list --warn 2y &&
    says 'end_timestamp_seconds.machine="delta",name="delta",set="apiserver-node"' kubectl_on_alpha get --raw /metrics
}

power_on() { # power_on MACHINE ADDRESS: boots the machine again from its files
  within 10 fails 'does not exist' nsenter --net --target "$switch" ip link show "$1" && new_machine "$1" "$2" && in_machine "$1" "$kontiki" up --yes
}
