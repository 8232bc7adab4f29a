# An IPv6-only cluster, and multi-node clusters with IPv6. The checks for pods and Services are in dual-stack.sh.

part_ipv6_only() {
  local families=IPv6
  check 'an IPv6-only cluster starts' "$kontiki" up --isolated --yes --nodes 2 --ip-family ipv6 --gateway --data-dir "$data"
  check 'the nodes have no IPv4 address' nodes_have_no_ipv4
  check 'a pod runs on each node' create_pods_and_service
  check 'each pod and its node have an IPv6 address' pods_have_ips none 'fd00:10:200::1[12]'
  check 'each pod is reachable from the host' each_pod_responds curl -s -m 3
  check 'each pod is reachable from a pod' each_pod_responds in_a_pod timeout 3 wget -qO-
  check 'a Service reaches both pods from the host' each_cluster_ip_responds curl -s -m 3
  check 'a Service reaches both pods from a pod' each_cluster_ip_responds in_a_pod timeout 3 wget -qO-
  check 'forward and reverse DNS work for the Service' service_dns_works
  check 'a pod resolves and reaches the API server' api_server_from_a_pod
  inside_pods "$("$kubectl" get pods -l app=kubia -o 'jsonpath={.items[0].metadata.name}')"
  check 'the NodePort responds at a node IP' node_port_responds fd00:10:200::12 curl -s -m 3
  check 'a LoadBalancer gets an IP' within 30 load_balancer_responds none 'fd00:10:200:[0-9a-f:]+' curl -s -m 3
  check 'an Ingress routes to the Service' ingress_at fd00:10:200::11 curl -s -m 3
  check 'a NetworkPolicy blocks traffic, and allows the selected pods' policy_blocks_all_families
  check 'kubectl top shows the nodes' within 60 says 'kn2 +[0-9]+m' "$kubectl" top nodes
  check 'the IP family is kept across a restart' families_survive_restart
  stop_cluster
  check 'no IPv6 route is left' lacks fd00:10: ip -6 route
}
nodes_have_no_ipv4() {
  local node addresses
  for node in kn1 kn2; do
    addresses=$(ip -n $node -4 -o addr) && ! grep -v ' lo ' <<<"$addresses" || return 1
  done
}
api_server_from_a_pod() {
  says 'fd00:10:96::1$' in_a_pod nslookup kubernetes.default.svc.cluster.local &&
    says open in_a_pod sh -c 'nc -w 3 "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT" </dev/null && echo open'
}
ingress_at() { # ingress_at ADDRESS COMMAND...: the command takes a URL
  local address=$1
  shift
  "$kubectl" create ingress kubia --rule '/*=kubia:80' && within 20 says "You've hit" "$@" "http://$(in_url "$address")/" &&
    within 20 says "$address" "$kubectl" get ingress kubia
}

part_ipv6_first() {
  local families='IPv6 IPv4'
  dual_stack_cluster ipv6,ipv4
}

part_dual_machines() { two_machines 'IPv4 IPv6'; }
part_ipv6_machines() { two_machines IPv6; }
part_ipv6_first_machines() { two_machines 'IPv6 IPv4'; }

two_machines() { # two_machines FAMILIES
  local machine join address families=$1 kubectl=$kubectl
  new_switch
  outside ip addr add 10.201.0.250/24 dev br0
  outside ip addr add fd00:10:201::250/64 dev br0 nodad
  new_machine alpha 10.201.0.1
  new_machine beta 10.201.0.2
  in_machine alpha ip addr add fd00:10:201::1/64 dev eth0 nodad
  in_machine beta ip addr add fd00:10:201::2/64 dev eth0 nodad
  for machine in alpha beta; do
    in_machine $machine ip route add default via fd00:10:201::254
    [[ $families = *IPv4* ]] || in_machine $machine ip -4 addr flush dev eth0
    in_machine $machine nft 'add table ip filter; add table ip6 filter' # reset keeps these shared tables
    filter_rules $machine >"$work/$machine.filter"
    machine_state $machine >"$work/$machine.before"
    ipv6_settings $machine >"$work/$machine.ipv6"
  done
  check 'CIDRs of different IP families are rejected' fails 'need CIDRs of the same IP families' \
    in_machine alpha "$kontiki" init --yes --service-cidr fd00:10:96::/112
  printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: ClusterConfiguration' \
    "networking: {podSubnet: '$(per_family_csv 10.244.0.0/16 fd00:10:244::/56)', serviceSubnet: '$(per_family_csv 10.96.0.0/16 fd00:10:96::/112)'}" \
    "controllerManager: {extraArgs: [{name: load-balancer-pool, value: '$(per_family_csv 10.201.0.200/29 fd00:10:201::1:0/112)'}]}" \
    >"$work/alpha/cluster.yaml"
  address=$(per_family 10.201.0.1 '\[fd00:10:201::1\]')
  check 'init with a kubeadm file that has CIDRs of these families' says "kontiki join ${address%% *}:6443 --token" \
    in_machine alpha "$kontiki" init --yes --gateway --config /var/lib/cluster.yaml
  kubectl=$(kubectl_wrapper alpha)
  join=$(in_machine alpha "$kontiki" token create --print-join-command | sed 's/^[^ ]* //')
  check 'join in another proxy mode' says 'This host is node beta' in_machine beta "$kontiki" $join --proxy-mode iptables
  check 'a pod runs on each machine' create_pods_and_service
  check 'each pod and its node have an IP of each family' pods_have_ips '10\.201\.0\.[12]' 'fd00:10:201::[12]'
  check 'every pod IP is reachable from a pod' each_pod_responds in_a_pod timeout 3 wget -qO-
  check 'each cluster IP reaches both pods from a machine' each_cluster_ip_responds in_machine beta curl -s -m 3
  check 'each cluster IP reaches both pods from a pod' each_cluster_ip_responds in_a_pod timeout 3 wget -qO-
  check 'forward and reverse DNS work for each cluster IP' service_dns_works
  check 'logs of the pods on both machines' logs_of_all_pods
  check 'the NodePort responds at each IP of a machine' node_port_responds "$(per_family 10.201.0.2 fd00:10:201::2)" outside curl -s -m 3
  check 'a LoadBalancer gets an IP of each family' within 30 load_balancer_responds '10\.201\.[0-9.]+' 'fd00:10:201:[0-9a-f:]+' outside curl -s -m 3
  check 'an Ingress routes to the Service' ingress_at fd00:10:201::1 outside curl -s -m 3
  check 'the API server has a valid certificate at each IP' api_server_at_each_ip
  check 'status --network shows that the machines reach each other' within 30 says 'alpha .* yes +1 of 1 +1 of 1' in_machine beta "$kontiki" status --network
  check 'a NetworkPolicy blocks traffic, and allows the selected pods' policy_blocks_all_families
  check 'pods are reachable over VXLAN' switch_pod_network vxlan
  check 'pods are reachable over the encrypted network' switch_pod_network encrypted
  check 'the iptables mode has chains in the filter tables' says KONTIKI- filter_rules beta
  check 'a stopped machine rejoins' restarted_machine_rejoins
  for machine in beta alpha; do
    check "reset $machine" in_machine $machine "$kontiki" reset --yes
    check "nothing is left on $machine" within 10 machine_is_clean $machine
    check 'no chain or rule is left in the filter tables' unchanged "$work/$machine.filter" filter_rules $machine
    check 'the IPv6 settings are restored' unchanged "$work/$machine.ipv6" ipv6_settings $machine
  done
  stop_machines
}

per_family_csv() { # like per_family, but separated by commas
  local all
  all=$(per_family "$1" "$2")
  echo "${all/ /,}"
}
kubectl_wrapper() { # kubectl_wrapper MACHINE: prints the path of a script that runs kubectl on that machine
  printf '#!/bin/sh\nexec nsenter --net --target %s %s --kubeconfig %s "$@"\n' \
    "$(cat "$work/$1.pid")" "$(command -v "$kubectl")" "$work/$1/kontiki/admin.kubeconfig" >"$work/kubectl-$1"
  chmod +x "$work/kubectl-$1"
  echo "$work/kubectl-$1"
}
ipv6_settings() { # ipv6_settings MACHINE: its IPv6 routes, addresses, rules and sysctls
  in_machine "$1" sh -c 'ip -6 route; ip -6 -o addr show dev eth0 scope global; ip -6 rule
    sysctl net.ipv6.conf.all.forwarding net.ipv6.conf.default.accept_dad net.ipv6.conf.eth0.accept_ra net.ipv6.conf.eth0.ndisc_notify'
}
filter_rules() { in_machine "$1" sh -c 'iptables -S && ip6tables -S'; }
outside() { nsenter --net --target "$switch" "$@"; } # runs a command on the switch, which acts as an external client
logs_of_all_pods() {
  local pod pods
  pods=$(kubia_pods) || return 1
  for pod in $pods; do says 'Kubia server starting' "$kubectl" logs "$pod" || return 1; done
}
api_server_at_each_ip() {
  local address
  for address in $(per_family 10.201.0.1 fd00:10:201::1); do
    says '^ok$' outside curl -sS -m 3 --cacert "$work/alpha/kontiki/pki/apiserver/ca.crt" "https://$(in_url "$address"):6443/livez" || return 1
  done
}
switch_pod_network() {
  in_machine alpha "$kontiki" init --pod-network "$1" && within 60 says 'kontiki' in_machine beta ip -6 route show proto 75 &&
    within 60 each_pod_responds in_a_pod timeout 3 wget -qO-
}
restarted_machine_rejoins() {
  in_machine beta "$kontiki" down --keep-data && in_machine beta "$kontiki" up --yes &&
    within 90 pods_ready 2 app=kubia && within 60 each_pod_responds in_a_pod timeout 3 wget -qO-
}
