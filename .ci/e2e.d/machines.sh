# Test machines, and a cluster of two of them. A machine is a set of namespaces with its own network, processes, mounts,
# cgroups and hostname. Machines are connected to a switch that has no route out.

machines() {
  local kontiki=$kontiki installed=
  unpack_package
  new_switch
  new_machine alpha 10.201.0.1
  new_machine beta 10.201.0.2
  in_machine alpha iptables -P FORWARD DROP # as if Docker starts before Kontiki here, and after it on the other machine
  in_machine beta iptables -N DOCKER-USER
  in_machine alpha census | sort -u >"$work/alpha.before"
  in_machine beta census | sort -u >"$work/beta.before"
  printf '%s\r\n' 'apiVersion: kubeadm.k8s.io/v1beta3' 'kind: ClusterConfiguration' 'kubernetesVersion: v1.33.0' \
    'controllerManager: {extraArgs: {load-balancer-pool: 10.201.0.200-10.201.0.210, concurrent-syncs: "3"}}' \
    --- 'apiVersion: kubelet.config.k8s.io/v1beta1' 'kind: KubeletConfiguration' 'systemReserved: {cpu: 123m}' >"$work/alpha/cluster.yaml"
  check 'init with a kubeadm file starts a control plane and a node' says 'kontiki join 10.201.0.1:6443 --token' \
    in_machine alpha "$kontiki" init --yes --gateway --config /var/lib/cluster.yaml
  join=$(in_machine alpha "$kontiki" token create --print-join-command | sed 's/^[^ ]* //')
  check 'a wrong CA certificate hash is rejected' fails 'does not match --discovery-token-ca-cert-hash' \
    in_machine beta "$kontiki" ${join%sha256:*} sha256:"$(printf '0%.0s' {1..64})"
  write_join_config beta 10.201.0.2 $join
  check 'config validate accepts a kubeadm join file' says "valid for '.*kontiki join'" in_machine beta "$kontiki" config validate --config /var/lib/join.yaml
  check 'join with that file adds a node' says 'This host is node beta' in_machine beta "$kontiki" join --config /var/lib/join.yaml
  check 'a second join with that file changes nothing' says 'nothing was changed' in_machine beta "$kontiki" join --config /var/lib/join.yaml
  check 'a second join changes nothing' says 'nothing was changed' in_machine beta "$kontiki" $join
  check 'a second init changes nothing' says 'nothing was changed' in_machine alpha "$kontiki" init
  in_machine beta iptables -P FORWARD DROP
  check 'both nodes are ready' both_ready
  check "the kubelet that joined uses the settings in init's file" says '877m$' kubectl_on_alpha get node beta -o 'jsonpath={.status.allocatable.cpu}'
  check "the controllers have the file's extraArgs" in_machine alpha pgrep -f -- '[-]-concurrent-syncs=3'
  check 'pods on both nodes reach each other and their Service' pods_and_service_reachable
  check 'an external client reaches the Service through a LoadBalancer and an Ingress' reached_from_outside
  check 'logs of the pod on the other machine' says 'Kubia server starting' kubectl_on_alpha logs on-beta
  check 'the API server relays the metrics of both machines' within 60 metrics_are_relayed kube-proxy/beta
  check 'a node cannot list Secrets' fails 'forbidden' \
    in_machine beta "$kubectl" --kubeconfig /var/lib/kontiki/kubeconfig/beta-kubelet.kubeconfig get secrets -A
  check 'status of the control plane' says 'apiserver +running' in_machine alpha "$kontiki" status
  check 'status of the other machine' says 'beta/kubelet +running' in_machine beta "$kontiki" status
  check 'a stopped machine rejoins' rejoins_after_stop
  check 'a machine rejoins after a power loss' rejoins_after_power_loss
  check 'reset asks for confirmation' fails 'nothing was changed' in_machine beta "$kontiki" reset
  for machine in beta alpha; do
    check "reset $machine" in_machine $machine "$kontiki" reset --yes
    check "nothing is left on $machine" within 10 machine_is_clean $machine
  done
  stop_machines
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

new_switch() {
  unshare --net sh -c 'ip link add br0 type bridge && ip link set br0 up && exec sleep infinity' &
  switch=$!
  within 10 nsenter --net --target $switch ip link show br0 >/dev/null
}

new_machine() { # new_machine NAME ADDRESS
  local group
  mkdir -p "$work/$1"
  rm -f "$work/$1/begun" # left by an earlier machine of this name
  for group in /sys/fs/cgroup /sys/fs/cgroup/*/; do
    [ -e "$group/cgroup.procs" ] && mkdir -p "$group/e2e-$1"
  done
  (
    enter_cgroups "$1"
    exec unshare --mount --net --pid --uts --ipc --cgroup --fork --kill-child bash -c "$(declare -f machine_init); machine_init $1 $2 $work/$1 ${installed:-}"
  ) >"$work/$1.log" 2>&1 &
  echo $! >"$work/$1.parent"
  within 10 test -s "$work/$1/begun" || { cat "$work/$1.log"; return 1; }
  pgrep -P "$(cat "$work/$1.parent")" >"$work/$1.pid"
  connect_machine "$1" "$2"
}
enter_cgroups() { # moves the calling subshell into a machine's cgroups
  local group
  for group in $(groups_of "$1"); do
    [ ! -e "$group/cpuset.mems" ] || cat "$group/../cpuset.mems" >"$group/cpuset.mems"
    [ ! -e "$group/cpuset.cpus" ] || cat "$group/../cpuset.cpus" >"$group/cpuset.cpus"
    echo $BASHPID >"$group/cgroup.procs"
  done 2>/dev/null
}
connect_machine() { # connect_machine NAME ADDRESS
  nsenter --net --target $switch ip link add "$1" type veth peer name eth0 netns "$(cat "$work/$1.pid")"
  nsenter --net --target $switch ip link set "$1" master br0 up
  in_machine "$1" bash -c "ip addr add $2/24 dev eth0 && ip link set eth0 up && ip route add default via ${2%.*}.254"
}
groups_of() { find /sys/fs/cgroup -maxdepth 2 -name "e2e-$1"; }

# PID 1 of a machine: sets up its mounts, and then reaps child processes.
machine_init() { # machine_init NAME ADDRESS FOLDER [PACKAGE-FOLDER]
  local kind options name
  set -e
  hostname "$1"
  mount --make-rprivate /
  mount -t proc proc /proc
  [ -z "${4:-}" ] || mount -t overlay -o "lowerdir=$4/usr:/usr" package /usr
  mount --bind "$3" /var/lib
  ! mountpoint -q /run/netns || umount -l /run/netns # the kernel would list it even when it is covered
  mount -t tmpfs run /run
  mount -t tmpfs logs /var/log
  grep -E ' /sys/fs/cgroup' /proc/self/mounts >/run/groups
  mount -t sysfs sysfs /sys
  grep -q '^cgroup2 /sys/fs/cgroup ' /run/groups || mount -t tmpfs groups /sys/fs/cgroup
  while read -r _ point kind options _; do
    [ "$kind" != tmpfs ] || continue
    name=${options##*,}
    case $name in name=*) name=none,$name ;; esac
    [ "$kind" = cgroup ] || name=rw
    mkdir -p "$point"
    mount -t "$kind" -o "$name" groups "$point"
  done </run/groups
  rm /run/groups
  ip link set lo up
  echo yes >"$3/begun"
  while :; do sleep 3600 & wait $! || true; done
}

in_machine() { # in_machine NAME COMMAND...: also a function
  local name=$1 words
  shift
  words=$(printf '%q ' "$@")
  nsenter --all --target "$(cat "$work/$name.pid")" -- env -u SUDO_USER HOME=/root data=/var/lib/kontiki bash -c "
    $(declare -f census)
    for group in /sys/fs/cgroup/cgroup.procs /sys/fs/cgroup/*/cgroup.procs; do echo \$\$ >\$group; done 2>/dev/null
    $words"
}
kubectl_on_alpha() { in_machine alpha "$kubectl" --kubeconfig /var/lib/kontiki/admin.kubeconfig "$@"; }

both_ready() {
  says 'alpha +Ready +control-plane' kubectl_on_alpha get nodes && says 'beta +Ready' kubectl_on_alpha get nodes
}
metrics_are_relayed() { # metrics_are_relayed JOB/INSTANCE: that target is listed, and all targets respond
  local paths path
  paths=$(kubectl_on_alpha get --raw /metrics/targets | grep -o '/metrics/targets/[^"]*')
  grep -F "/$1/" <<<"$paths" || return 1
  for path in $paths; do kubectl_on_alpha get --raw "$path" >/dev/null || return 1; done
}
pods_and_service_reachable() {
  local node other address
  for node in alpha beta; do
    kubectl_on_alpha run on-$node --image=kontiki/kubia --image-pull-policy=IfNotPresent --labels=app=both \
      --overrides="{\"spec\":{\"nodeName\":\"$node\",\"containers\":[{\"name\":\"on-$node\",\"image\":\"kontiki/kubia\",\"imagePullPolicy\":\"Never\",\"ports\":[{\"containerPort\":8080,\"hostPort\":8088}]}]}}" || return 1
  done
  kubectl_on_alpha expose pod on-alpha --name both --selector app=both --port 80 --target-port 8080 &&
    kubectl_on_alpha wait --for=condition=Ready pod/on-alpha pod/on-beta --timeout=60s || return 1
  for node in alpha beta; do
    other=$([ $node = alpha ] && echo beta || echo alpha)
    address=$(kubectl_on_alpha get pod on-$other -o 'jsonpath={.status.podIP}')
    within 20 says "hit on-$other" kubectl_on_alpha exec on-$node -- timeout 3 wget -qO- "http://$address:8080/" &&
      within 20 says "hit on-" kubectl_on_alpha exec on-$node -- timeout 3 wget -qO- http://both.default.svc.cluster.local/ &&
      within 20 says "hit on-$other" in_machine $node curl -s -m 3 "http://10.201.0.$([ $other = alpha ] && echo 1 || echo 2):8088/" || return 1
  done
}
reached_from_outside() { # the switch acts as the external client
  local url
  nsenter --net --target "$switch" ip addr add 10.201.0.250/24 dev br0 &&
    kubectl_on_alpha patch service both -p '{"spec":{"type":"LoadBalancer"}}' &&
    kubectl_on_alpha create ingress both --rule '/*=both:80' || return 1
  for url in http://10.201.0.200/ http://10.201.0.1/; do
    within 20 says 'hit on-' nsenter --net --target "$switch" curl -s -m 3 $url || return 1
  done
}
rejoins_after_stop() {
  in_machine beta "$kontiki" down --keep-data && in_machine beta "$kontiki" up --yes &&
    within 60 says "hit on-beta" in_machine alpha curl -s -m 3 http://10.201.0.2:8088/
}
rejoins_after_power_loss() {
  stop_machine beta >/dev/null
  power_on beta 10.201.0.2 && within 60 says "hit on-beta" in_machine alpha curl -s -m 3 http://10.201.0.2:8088/
}
power_on() { # power_on MACHINE ADDRESS: boots the machine again from its files
  rm "$work/$1/begun"
  within 10 fails . nsenter --net --target "$switch" ip link show "$1" && new_machine "$1" "$2" || return 1
  # Its link has a new index, so record a new baseline. The CNI files of its old pods are not part of it.
  in_machine "$1" census | grep -v '^cni ' | sort -u >"$work/$1.before"
  in_machine "$1" "$kontiki" up --yes
}
machine_is_clean() { diff "$work/$1.before" <(in_machine "$1" census | sort -u); }

remove_cgroup() { find "$1" -depth -type d -exec rmdir {} + && [ ! -e "$1" ]; }

stop_machine() { # killing PID 1 kills every process of the machine
  [ ! -s "$work/$1.pid" ] || kill -9 "$(cat "$work/$1.pid")" 2>/dev/null
  wait "$(cat "$work/$1.parent" 2>/dev/null)" 2>/dev/null
  groups_of "$1" | while read -r group; do within 5 remove_cgroup "$group"; done
}

stop_machines() {
  local parent
  for parent in "$work"/*.parent; do stop_machine "$(basename "$parent" .parent)"; done
  rm -rf "$work"/*.parent "$work"/*.pid
  kill "$switch" 2>/dev/null
  wait "$switch" 2>/dev/null
  switch=
}
