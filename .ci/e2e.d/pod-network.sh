# pod_network_modes: two machines with a router between them, whose pod network mode changes while the cluster runs.
# cni_plugin: another CNI plugin takes over when it is installed, until it is removed.

part_pod_network_modes() {
  new_switch
  new_machine alpha 10.201.0.1
  new_machine beta 10.202.0.1
  put_router_between
  machine_state alpha >"$work/alpha.before"
  machine_state beta >"$work/beta.before"
  check 'an unknown pod network is rejected' fails "choose one of routes, vxlan, encrypted" \
    in_machine alpha "$kontiki" init --yes --pod-network cables
  check 'init --pod-network vxlan' says 'kontiki join 10.201.0.1:6443 --token' \
    in_machine alpha "$kontiki" init --yes --pod-network vxlan
  join=$(in_machine alpha "$kontiki" token create --print-join-command | sed 's/^[^ ]* //')
  check 'join from behind the router' says 'This host is node beta' in_machine beta "$kontiki" $join
  check 'a pod runs on each machine' pod_on_each
  check 'vxlan: the pods reach each other' within 30 pods_reach
  check 'vxlan: tcpdump can read their traffic' says 'hit on-' captured_traffic
  check 'the running cluster switches to encryption' in_machine alpha "$kontiki" init --pod-network encrypted
  check 'encrypted: the pods reach each other' within 60 pods_reach
  check 'encrypted: tcpdump cannot read their traffic' lacks 'hit on-' captured_traffic
  check 'encrypted: the VXLAN link is removed' fails 'does not exist' in_machine beta ip link show kontiki-vxlan
  check 'encrypted: a stopped machine rejoins' encrypted_after_restart
  for machine in beta alpha; do
    check "reset $machine" in_machine $machine "$kontiki" reset --yes
    check "nothing is left on $machine" within 10 machine_is_clean $machine
  done
  stop_machines
}

# Makes the switch route between the subnets of the two machines.
put_router_between() {
  nsenter --net --target "$switch" sh -ec '
    ip addr add 10.201.0.254/24 dev br0
    ip link set beta nomaster
    ip addr add 10.202.0.254/24 dev beta
    sysctl -qw net.ipv4.ip_forward=1'
}

pod_on_each() {
  local node
  for node in alpha beta; do
    kubectl_on_alpha run on-$node --image=kontiki/kubia --image-pull-policy=IfNotPresent \
      --overrides="{\"spec\":{\"nodeName\":\"$node\"}}" || return 1
  done
  kubectl_on_alpha wait --for=condition=Ready pod/on-alpha pod/on-beta --timeout=60s
}

pods_reach() {
  local node other address
  for node in alpha beta; do
    other=$([ $node = alpha ] && echo beta || echo alpha)
    address=$(kubectl_on_alpha get pod on-$other -o 'jsonpath={.status.podIP}')
    says "hit on-$other" kubectl_on_alpha exec on-$node -- timeout 3 wget -qO- "http://$address:8080/" || return 1
  done
}

captured_traffic() { # prints the packets that the router forwards while the pods reach each other; fails if there are none
  local capture=$work/capture listener code
  rm -f "$capture.log"
  nsenter --net --target "$switch" tcpdump -i beta -n -A -l --immediate-mode udp or tcp port 8080 >"$capture" 2>"$capture.log" &
  listener=$!
  within 10 grep -q 'listening on' "$capture.log" && pods_reach &&
    within 10 says 'IP 10\.202\.0\.1\.[0-9]+ > 10\.201\.0\.1\.' cat "$capture"
  code=$?
  kill "$listener"
  wait "$listener" 2>/dev/null
  [ $code = 0 ] && cat "$capture"
}

encrypted_after_restart() {
  in_machine beta "$kontiki" down --keep-data && in_machine beta "$kontiki" up --yes && within 60 pods_reach
}

part_cni_plugin() {
  new_switch
  new_machine alpha 10.201.0.1
  new_machine beta 10.201.0.2
  check 'a plugin is left over from an earlier cluster' install_plugin
  check 'init' in_machine alpha "$kontiki" init --yes
  join=$(in_machine alpha "$kontiki" token create --print-join-command | sed 's/^[^ ]* //')
  check 'join' says 'This host is node beta' in_machine beta "$kontiki" $join
  check 'a pod runs on each machine' pod_on_each
  check 'the leftover plugin is ignored' within 30 pods_reach
  check 'create a Service' kubectl_on_alpha expose pod on-alpha --port 8080
  check 'the plugin is installed again' install_plugin
  check 'the route to the other machine is removed' within 20 lacks . routes_to_beta
  check 'a new pod gets its IP from the plugin' says '^10\.244\.200\.' new_pod theirs
  check 'that pod reaches the Service by name' within 20 says 'hit on-alpha' from_pod theirs on-alpha
  check 'create a NetworkPolicy that denies its egress' deny_egress theirs
  check 'the policy is enforced' within 20 fails 'exit code' from_pod theirs on-alpha
  check 'delete the pod and the policy' kubectl_on_alpha delete pod/theirs networkpolicy/theirs --timeout=60s
  check 'remove the plugin' in_machine alpha rm /etc/cni/net.d/10-other.conflist
  check 'the route is restored' within 20 says '^10\.244\.' routes_to_beta
  check 'a new pod gets an IP from the pod CIDR of its node' says '^10\.244\.[0-9]\.' new_pod ours
  check 'pods on both machines reach each other' within 30 pods_reach
  for machine in beta alpha; do check "reset $machine" in_machine $machine "$kontiki" reset --yes; done
  stop_machines
}

install_plugin() { # installs a binary and a configuration, as a DaemonSet would. Like Calico, it gives each pod a link and a route.
  in_machine alpha sh -ec 'mkdir -p /opt/cni/bin /etc/cni/net.d
    cp /usr/lib/cni/ptp /opt/cni/bin/other
    echo "$1" >/etc/cni/net.d/10-other.conflist' sh '{"cniVersion": "0.3.1", "name": "other", "plugins": [{"type": "other",
      "ipam": {"type": "host-local", "dataDir": "/run/other", "subnet": "10.244.200.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}'
}

routes_to_beta() { in_machine alpha ip route show via 10.201.0.2; }

new_pod() { # new_pod NAME: on alpha; prints its address
  kubectl_on_alpha run "$1" --image=kontiki/kubia --image-pull-policy=IfNotPresent --overrides='{"spec":{"nodeName":"alpha"}}' &&
    kubectl_on_alpha wait --for=condition=Ready "pod/$1" --timeout=60s && kubectl_on_alpha get pod "$1" -o 'jsonpath={.status.podIP}'
}

from_pod() { kubectl_on_alpha exec "$1" -- timeout 3 wget -qO- "http://$2:8080/"; }

deny_egress() {
  printf 'apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: %s}\nspec: {podSelector: {matchLabels: {run: %s}}, policyTypes: [Egress]}\n' \
    "$1" "$1" >"$work/alpha/policy.yaml" && kubectl_on_alpha apply -f /var/lib/policy.yaml
}
