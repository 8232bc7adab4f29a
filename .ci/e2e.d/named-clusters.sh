# The default cluster and named ones side by side, on a test machine whose firewall drops forwarded packets.

part_named_clusters() {
  local context
  new_switch
  new_machine laptop 10.201.0.1
  check 'the machine has a kubeconfig, and a route in the first pod CIDR' prepare_for_named_clusters
  laptop_settings >"$work/laptop.before"
  check 'an invalid name is rejected' fails 'lowercase letters' laptop_kontiki up --name ../east
  check 'up' laptop_kontiki up --yes --isolated
  check 'up --name skips the CIDR that is in use' says 'pods 10.246.0.0/16,fd00:10:246::/56, services 10.98.0.0/16' \
    laptop_kontiki up --name east --isolated --nodes 2 --ip-family dual
  check 'a second up --name changes nothing' says 'nothing was changed' laptop_kontiki up --name east --ip-family dual
  for context in kontiki kontiki-east; do
    check "$context has a pod and a Service" start_named_server $context
    check "in $context, the Service's DNS name reaches that cluster's pod" within 60 reaches_own_server $context
  done
  named_cluster_commands
  named_cluster_views
  named_cluster_outbound
  named_cluster_teardown
  stop_machines
}

laptop_kontiki() { on_laptop "$kontiki" "$@"; }
in_context() { laptop_kontiki ctl --context "$@"; }
pod_ip_in() { in_context "$1" get pod "$1" -o 'jsonpath={.status.podIP}'; }

prepare_for_named_clusters() {
  mkdir -p "$work/laptop/home/.kube"
  printf '# mine\napiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts: []\n' | tee "$work/kubeconfig.before" >"$work/laptop/home/.kube/config"
  echo 'a passphrase for this test' >"$work/laptop/passphrase"
  echo 'nameserver 127.0.0.1' >"$work/laptop/resolv.conf"
  on_test_host ip addr add 10.201.0.254/24 dev br0 && on_laptop sh -ec '
    mount --make-rshared /
    mount --bind /var/lib/resolv.conf /etc/resolv.conf
    ip route add 10.245.7.0/24 dev eth0
    sysctl -qw net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0
    iptables -P FORWARD DROP'
}

start_named_server() { # start_named_server CONTEXT: the pod has the context's name
  in_context "$1" run "$1" --image kontiki/kubia &&
    in_context "$1" expose pod "$1" --name web --port 80 --target-port 8080 &&
    in_context "$1" wait --for condition=Ready "pod/$1" --timeout 120s
}
reaches_own_server() { says " $1\$" in_context "$1" exec "$1" -- timeout 5 wget -qO- http://web.default.svc.cluster.local; }
pod_pings() { in_context "$1" exec "$1" -- ping -c 1 -W 2 "$2"; }

named_cluster_commands() {
  check 'status lists the named cluster' says 'also on this host: east\.' laptop_kontiki status
  check 'status --name' says 'east-kn2/kubelet +running' laptop_kontiki status --name east
  check 'status --network --name' within 60 laptop_kontiki status --network --name east
  check 'doctor --name' laptop_kontiki doctor --name east
  check 'image ls --cluster' says 'east-kn1' laptop_kontiki image ls --cluster east
  check 'kv --cluster-name' says "127.0.0.1:2579 is healthy" laptop_kontiki kv endpoint health --cluster-name east
  check 'pki --cluster-name' says 'kontiki-clusters/east/pki: all' laptop_kontiki pki verify --cluster-name east
  check 'ctl --cluster-name' says east-kn1 laptop_kontiki ctl get nodes --cluster-name east
  check 'image load does not rename an image to a cluster' fails 'east is a cluster' laptop_kontiki image load --name east app.tar
  check 'registry set --name' laptop_kontiki registry set --name east --insecure-registry 10.200.2.1:5000
  check 'the default cluster lacks that setting' says 'No registry settings' laptop_kontiki registry
  check 'secrets rotate --name' laptop_kontiki secrets rotate --name east
  check 'upgrade plan --name' says 'nothing was changed' laptop_kontiki upgrade plan --name east
  check 'kv --data-dir' says 'pods.*kontiki-east' \
    laptop_kontiki kv --data-dir /var/lib/kontiki-clusters/east get --prefix --keys-only ''
  check 'backup create --name' laptop_kontiki backup create --name east --passphrase-file /var/lib/passphrase /var/lib/east.backup
  check 'status with an unknown name' fails 'no cluster named west' laptop_kontiki status --name west
  check 'down with an unknown name' fails 'no cluster named west' laptop_kontiki down --yes --name west
  check 'down with an empty name is rejected' fails 'lowercase letters' laptop_kontiki down --yes --name ''
  check "down rejects another cluster's directory" fails 'belongs to the default cluster' \
    laptop_kontiki down --yes --name west --data-dir /var/lib/kontiki
}

named_cluster_views() {
  local pid
  check 'ctl get --contexts' says '^kontiki-east +kontiki-east +1/1 .* 10\.246\.' laptop_kontiki ctl get pods -o wide --contexts '*'
  check 'ctl problems --contexts' says '^kontiki-east: No problems' laptop_kontiki ctl problems -n default --contexts '*'
  pid=$(laptop_kontiki status --name east | awk '$1 == "apiserver" { print $3 }')
  on_laptop kill -STOP "$pid"
  laptop_kontiki ctl get pods --contexts kontiki-east,kontiki >"$work/view" 2>&1
  on_laptop kill -CONT "$pid"
  check 'a frozen cluster is named after the rows of the other' says 'kontiki 1/1 .*error: cluster kontiki-east' xargs -a "$work/view"
}

named_cluster_outbound() {
  check 'east gets outbound access' laptop_kontiki up --name east --isolated=false
  check 'its pod reaches the test host' pod_pings kontiki-east 10.201.0.254
  check 'but not the isolated cluster' fails '100% packet loss' pod_pings kontiki-east "$(pod_ip_in kontiki)"
  check 'the default cluster gets outbound access' laptop_kontiki up --isolated=false
}

# Lists the processes of a cluster's components and the containers of its pods.
cluster_instances() { # cluster_instances CONTEXT [FLAG...]
  laptop_kontiki status "${@:2}" | awk '$2 == "running" { print $1, $3 }' &&
    in_context "$1" get pod "$1" -o 'jsonpath={.status.containerStatuses[*].containerID}'
}
cluster_is_untouched() { # cluster_is_untouched CONTEXT [FLAG...]
  unchanged "$work/instances" cluster_instances "$@" && reaches_own_server "$1" && pod_pings "$1" 10.201.0.254 &&
    lacks 'restored NAT rules' cat "$work"/laptop/kontiki{,-clusters/east}/log/supervisor.log
}

named_cluster_teardown() {
  local restore=(backup restore --passphrase-file /var/lib/passphrase /var/lib/east.backup)
  cluster_instances kontiki >"$work/instances"
  check 'down --name --keep-data' laptop_kontiki down --name east --keep-data --grace-period 0
  check 'the default cluster is untouched' cluster_is_untouched kontiki
  check 'it is the current context again' says '^kn1 ' laptop_kontiki ctl get nodes
  check 'IPv6 forwarding, which only east needed, is off' says '= 0' on_laptop sysctl net.ipv6.conf.all.forwarding
  check 'up --name restarts east' laptop_kontiki up --name east
  check 'its pod runs again' within 120 reaches_own_server kontiki-east
  cluster_instances kontiki-east --name east >"$work/instances"
  check 'down of the default cluster' laptop_kontiki down --keep-data --grace-period 0
  check 'east is untouched' cluster_is_untouched kontiki-east --name east
  check "down deletes the default cluster's data" laptop_kontiki down --yes
  check 'another down only names east' says 'also on this host: east' laptop_kontiki down --yes
  check 'init is refused' fails 'cannot share its host' laptop_kontiki init --yes
  check 'east still serves' reaches_own_server kontiki-east
  check 'down --name' laptop_kontiki down --yes --name east --grace-period 0
  check 'a backup keeps its name' fails 'backup restore .* --cluster-name east' laptop_kontiki "${restore[@]}"
  check 'backup restore --name' laptop_kontiki "${restore[@]}" --name east
  check 'the restored pod serves' within 120 reaches_own_server kontiki-east
  check 'down --data-dir' laptop_kontiki down --yes --data-dir /var/lib/kontiki-clusters/east --grace-period 0
  check 'every host setting is restored' within 10 host_restored
  check 'the kubeconfig is restored' cmp "$work/kubeconfig.before" "$work/laptop/home/.kube/config"
  check 'no files are left' on_laptop test ! -e /var/lib/kontiki-clusters -a ! -e /run/kontiki
}
