# 'up' with outbound access, on a test machine that is set up like a developer's laptop. It has Docker's FORWARD policy,
# an INPUT policy of DROP, a name server on loopback as with systemd-resolved, and a disk for the data directory.
# It can reach only the test host (the switch), which runs a registry that mirrors Docker Hub.

part_outbound() {
  local machine=laptop mirror=http://registry.test:5000
  check 'images of nginx, PostgreSQL and Redis are built from Debian packages' debian_images
  new_switch
  new_machine laptop 10.201.0.1
  check 'a test host serves them, and the laptop drops forwarded packets' laptop_and_test_host nginx:{latest,debian} postgres:debian redis:debian
  laptop_settings >"$work/laptop.before"
  check 'a firewall that Kontiki does not manage is reported, with commands that fix it' own_firewall
  check 'up with a mirror' on_laptop "$kontiki" up --yes --nodes 2 --registry-mirror $mirror
  check 'nginx, PostgreSQL and Redis are pulled through it' app_starts
  check 'the application stores data' app_writes
  check 'a pod reaches the test host by name, with each DNS policy' pods_reach_outside
  check 'the test host reaches no node, pod or Service, and no other network through the laptop' nothing_comes_in
  check "a port that the user forwards is reachable" port_forwarded
  check 'outbound access survives a firewall reload' firewall_reloaded
  check 'up --isolated cuts outbound access, and --isolated=false restores it' mode_changes
  doctor_finds_problems
  check 'down --keep-data' on_laptop "$kontiki" down --keep-data
  check 'every host setting is restored' host_restored
  check "the README's quick start, word for word" says 'Welcome to nginx' readme_commands 1
  check 'nginx came from the mirror' grep -qE '"(GET|HEAD) /v2/library/nginx/manifests/latest.*containerd' "$work/registry.log"
  check 'the application has its data, its images and its restart counts' app_kept
  check "the README's last command" says 'The cluster is removed' readme_commands 2
  check 'every host setting is restored again' host_restored
  check 'the disk is empty' lacks . ls -A "$work/laptop/disk"
  kill "$(cat "$work/registry.pid")"
  stop_machines
}

on_laptop() { in_machine laptop env HOME=/var/lib/home "$@"; }
on_test_host() { nsenter --net --target "$switch" "$@"; }
in_app() { on_laptop "$kontiki" ctl -n app "$@"; }
laptop_settings() {
  machine_state laptop && on_laptop iptables -S && on_laptop sysctl net.ipv4.ip_forward net.ipv4.conf net.ipv6.conf.all.forwarding
}
host_restored() { unchanged "$work/laptop.before" laptop_settings; }

nginx_image() {
  COMMAND="mkdir -p /run /var/log/nginx /var/lib/nginx /var/www/html; cp /usr/share/nginx/html/index.html /var/www/html;\
 echo 'user app; daemon off; events {} http { server { listen 80; root /var/www/html; } }' >/etc/nginx/nginx.conf; exec nginx" \
    "$root/tests/tools/installing/image" nginx "$work/nginx.tar" nginx
}
debian_images() {
  nginx_image && "$root/tests/tools/installing/image" postgres "$work/postgres.tar" postgresql &&
    "$root/tests/tools/installing/image" redis "$work/redis.tar" redis-server
}

laptop_and_test_host() { # laptop_and_test_host IMAGE...
  local image
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "10.201.0.254:5000"}\n' \
    "$work/mirror" >"$work/mirror.yaml"
  on_test_host ip link set lo up && on_test_host ip addr add 10.201.0.254/24 dev br0 || return 1
  nsenter --net --target "$switch" docker-registry serve "$work/mirror.yaml" >>"$work/registry.log" 2>&1 &
  echo $! >"$work/registry.pid"
  within 20 on_test_host curl -sf http://10.201.0.254:5000/v2/ || return 1
  for image; do
    on_test_host skopeo copy --quiet --dest-tls-verify=false --dest-compress-level 1 \
      "oci-archive:$work/${image%:*}.tar" "docker://10.201.0.254:5000/library/$image" || return 1
  done
  printf 'nameserver 127.0.0.53\noptions edns0 trust-ad\nsearch .\n' >"$work/laptop/resolv.conf"
  mkdir -p "$work/laptop/home"
  on_laptop sh -ec '
    mount --make-rshared /
    mkdir /var/lib/kontiki /var/lib/disk
    mount --bind /var/lib/disk /var/lib/kontiki
    mount --bind /var/lib/resolv.conf /etc/resolv.conf
    dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --listen-address=127.0.0.53 \
      --host-record=registry.test,10.201.0.254 --local=/#/ --pid-file=/run/dnsmasq.pid </dev/null >/dev/null 2>&1
    ip link add lan0 type veth peer name lan1
    ip netns add neighbor
    ip link set lan1 netns neighbor
    ip addr add 10.202.0.1/24 dev lan0
    ip link set lan0 up
    ip -n neighbor addr add 10.202.0.2/24 dev lan1
    ip -n neighbor link set lan1 up
    ip -n neighbor route add default via 10.202.0.1
    sysctl -qw net.ipv4.ip_forward=0 net.ipv4.conf.all.accept_redirects=0'
  drop_by_default
}
drop_by_default() {
  on_laptop sh -ec '
    iptables -A INPUT -i lo -j ACCEPT
    iptables -A INPUT -i eth0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
    iptables -P INPUT DROP
    iptables -P FORWARD DROP'
}

own_firewall() {
  local said
  on_laptop nft 'add table inet own; add chain inet own input { type filter hook input priority 10; policy drop; }
    add rule inet own input iifname { lo, eth0 } accept' || return 1
  said=$(on_laptop "$kontiki" up --yes --nodes 2 2>&1) && { echo "it started: $said"; return 1; }
  echo "$said"
  grep -q "firewall blocks the nodes from the API server" <<<"$said" &&
    on_laptop sh -ec "$(grep '^    nft ' <<<"$said")" &&
    says 'Connection refused' on_laptop sh -c 'nsenter --net=/run/netns/kn1 busybox nc -w 2 10.200.0.1 6443 2>&1; true' &&
    on_laptop nft delete table inet own
}

app_ready() {
  local workload
  for workload in statefulset/postgres statefulset/redis deployment/nginx; do
    in_app rollout status $workload --timeout 180s || { in_app describe pods; return 1; }
  done
}
app_starts() { on_laptop "$kontiki" ctl apply -f "$root/.ci/e2e.d/app.yaml" && app_ready; }
in_postgres() { in_app exec postgres-0 -- sh -c '/usr/lib/postgresql/*/bin/psql -h postgres -U postgres -At -c "$0"' "$1"; }
in_redis() { in_app exec redis-0 -- redis-cli -h redis "$@"; }
app_writes() {
  within 30 in_postgres "create table notes as select 'in postgres' as note" &&
    within 30 says OK in_redis set note 'in redis' &&
    in_app exec deployment/nginx -- sh -c 'echo in nginx >/var/www/html/note' && app_reads
}
app_reads() {
  within 60 says '^in postgres$' in_postgres 'select note from notes' &&
    within 30 says '^in redis$' in_redis get note &&
    within 30 says '^in nginx$' on_laptop curl -s -m 3 http://10.200.0.12:30080/note
}
app_kept() {
  app_reads && in_app exec postgres-0 -- test -s /data/pre-stop &&
    within 30 says '^1 1 1$' in_app get pods -o 'jsonpath={.items[*].status.containerStatuses[0].restartCount}' &&
    lacks '/v2/library/[a-z]*/manifests/debian' tail -n +"$(cat "$work/pulled")" "$work/registry.log"
}

fetch_in_pod() { on_laptop "$kontiki" ctl exec "$1" -- timeout 3 wget -qO- "$2"; }
pods_reach_outside() {
  local policy
  for policy in ClusterFirst Default; do
    on_laptop "$kontiki" ctl run "${policy,,}" --image kontiki/kubia --overrides "{\"spec\":{\"dnsPolicy\":\"$policy\"}}" || return 1
  done
  on_laptop "$kontiki" ctl wait --for=condition=Ready pod/clusterfirst pod/default --timeout 60s &&
    within 10 says nginx fetch_in_pod clusterfirst $mirror/v2/_catalog && within 10 says nginx fetch_in_pod default $mirror/v2/_catalog &&
    echo $(($(wc -l <"$work/registry.log") + 1)) >"$work/pulled"
}

# With a FORWARD policy of ACCEPT, and routes that a neighbor could add.
nothing_comes_in() {
  local pod target code=0
  pod=$(on_laptop "$kontiki" ctl get pod default -o 'jsonpath={.status.podIP}') &&
    on_laptop iptables -P FORWARD ACCEPT && on_test_host ip route add 10.0.0.0/8 via 10.201.0.1 || return 1
  for target in 10.200.0.11:30080 "$pod:8080" 10.96.0.1:443 10.202.0.2:80; do
    fails 'timed out|Timeout was reached' on_test_host curl -sS -m 1 "http://$target/" || code=1
  done
  on_test_host ip route del 10.0.0.0/8 && on_laptop iptables -P FORWARD DROP && return $code
}

port_forwarded() { # the next check removes the table
  on_laptop nft 'table ip published { chain pre { type nat hook prerouting priority -100; tcp dport 8000 dnat to 10.200.0.11:30080; }; }' &&
    within 10 says '^in nginx$' on_test_host curl -s -m 3 http://10.201.0.1:8000/note
}

firewall_reloaded() {
  on_laptop nft flush ruleset && drop_by_default && within 20 says nginx fetch_in_pod clusterfirst $mirror/v2/_catalog
}

mode_changes() {
  says 'nodes are isolated' on_laptop "$kontiki" up --isolated &&
    fails "exit code 143|wget: can't connect" fetch_in_pod clusterfirst http://10.201.0.254:5000/v2/ &&
    says '^0$' on_laptop sysctl -n net.ipv4.ip_forward &&
    says 'nothing was changed' on_laptop "$kontiki" up &&
    says 'nodes have outbound access' on_laptop "$kontiki" up --isolated=false &&
    within 20 says nginx fetch_in_pod default $mirror/v2/_catalog
}

readme_block() { # readme_block NUMBER: writes that code block of the README's quick start to /var/lib/quick-start
  awk -v wanted="$1" '/^## / { inside = $0 == "## Quick start" } inside && /^```/ { fence++; next }
    inside && fence == 2 * wanted - 1' "$root/README.md" >"$work/laptop/quick-start"
}
readme_commands() { # readme_commands NUMBER
  readme_block "$1" && on_laptop sh -ec "sudo() { \"\$@\"; }; cd '$root'; . /var/lib/quick-start"
}
