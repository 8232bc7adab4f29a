# Runs the projects in the directory "compose" with 'kontiki compose'.

part_compose_applications() {
  check 'an image is made from nginx, PHP, PostgreSQL and Redis' compose_image
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --data-dir "$data"
  check 'the nodes load the image' "$kontiki" image load --data-dir "$data" "$work/compose.tar"
  check 'the guestbook starts in order and stores a name' guestbook_starts
  check 'only services on the same network reach the database' guestbook_is_segmented
  check 'kontiki compose prints the logs of a service' says 'POST / HTTP' compose guestbook logs --tail 10 proxy
  check 'the data survives down, and bind mounts also work as copies' guestbook_keeps_data
  check 'down --volumes deletes the volume' says 'db-data deleted' compose guestbook down --volumes
  check 'the counter is built, and a new build replaces its pod' counter_is_rebuilt
  check 'a port bound to 127.0.0.1 is not reachable from the host' redis_is_private
  check 'volumes that one service mounts together stay on one node' volumes_stay_together
  check 'volumes on two nodes are refused before a service changes' split_volumes_are_refused
  check 'a pod that the kubelet rejects fails up, and is not created again' rejected_pod_stops
  check 'a full quota prevents only the image check' image_check_needs_quota
  stop_cluster
}

compose() { "$kontiki" compose --project-directory "$root/.ci/e2e.d/compose/$1" "${@:2}"; } # compose PROJECT ARGUMENT...
compose_address() { compose "$1" ps | grep -oE '10\.200\.[0-9]+\.[0-9]+:[0-9]+'; }
compose_get() { # compose_get PROJECT PATH [CURL-OPTION...]
  local address
  address=$(compose_address "$1") && curl -fsS -m 5 "http://$address$2" "${@:3}"
}

guestbook_starts() { compose guestbook up --strict && within 20 compose_get guestbook / && says '^guests: Ada$' compose_get guestbook / -d name=Ada; }
guestbook_is_segmented() {
  local probe=(/usr/lib/postgresql/15/bin/pg_isready -h db)
  "$kubectl" exec -n guestbook deployment/app -- "${probe[@]}" && fails 'no response' "$kubectl" exec -n guestbook deployment/proxy -- "${probe[@]}"
}
guestbook_keeps_data() {
  says 'db-data is kept' compose guestbook down && compose guestbook up --bind-mounts copy && within 20 says '^guests: Ada$' compose_get guestbook /
}

buildah_setup() {
  "$root/tests/tools/installing/packages" buildah=buildah || return 1
  printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/graph"\nrunroot = "%s/run"\n' "$work/buildah" "$work/buildah" >"$work/storage.conf"
}
compose_image() {
  buildah_setup && "$root/tests/tools/installing/image" docker.io/kontiki/compose-test:latest "$work/compose.tar" postgresql-15 php-cli php-pgsql nginx redis-server &&
    CONTAINERS_STORAGE_CONF=$work/storage.conf skopeo copy -q "oci-archive:$work/compose.tar" containers-storage:localhost/compose-test
}
counter_up() { CONTAINERS_STORAGE_CONF=$work/storage.conf compose counter up --builder buildah --data-dir "$data"; }
counter_is_rebuilt() {
  counter_up && within 20 says '^[0-9]+ visits$' compose_get counter /cgi-bin/count &&
    says '^1000$' "$kubectl" exec -n counter deployment/web -- stat -c %u /www/cgi-bin/count &&
    UNIT=hits counter_up && within 20 says '^[2-9] hits$' compose_get counter /cgi-bin/count
}
counter_pod_ip() { "$kubectl" get pods -n counter -l "compose.kontiki.io/service=$1" -o 'jsonpath={.items[0].status.podIP}'; }
redis_is_private() {
  says 'redis +1/1 +<none>' compose counter ps && curl -fsS -m 5 "http://$(counter_pod_ip web):8080/cgi-bin/count" &&
    fails 'Failed to connect|Connection timed out' curl -sS --connect-timeout 2 "http://$(counter_pod_ip redis):6379/"
}

inline_project() { # inline_project NAME SERVICES ARGUMENT...: each service has the image kontiki/kubia if it merges *s
  printf 'x-s: &s {image: kontiki/kubia, restart: always}\nservices: {%s}\nvolumes: {a: {}, b: {}, c: {}, d: {}}\n' "$2" |
    "$kontiki" compose -p "$1" -f - "${@:3}"
}
volumes_stay_together() {
  local services='a: {<<: *s, volumes: ["a:/a"]}, b: {<<: *s, volumes: ["b:/b"]}, c: {<<: *s, volumes: ["c:/c"]}, d: {<<: *s, volumes: ["d:/d"]},
    backup: {<<: *s, volumes: ["a:/a", "b:/b", "c:/c", "d:/d"], depends_on: [a, b, c, d]}' node
  inline_project linked "$services" up --wait-timeout 120 a b c && inline_project linked "$services" down || return 1
  # The last volume is created while no pod runs, and while the node of the others is cordoned.
  node=$("$kubectl" get pvc -n linked a -o 'jsonpath={.metadata.annotations.volume\.kubernetes\.io/selected-node}') && "$kubectl" cordon "$node" || return 1
  inline_project linked "$services" up --wait-timeout 3 d
  "$kubectl" uncordon "$node" && inline_project linked "$services" up --wait-timeout 120 && inline_project linked "$services" down --volumes
}
split_volumes_are_refused() {
  local nodes services
  read -ra nodes < <("$kubectl" get nodes -o 'jsonpath={.items[*].metadata.name}{"\n"}')
  services="a: {<<: *s, volumes: ['a:/a'], deploy: {placement: {constraints: [node.hostname == ${nodes[0]}]}}},
    b: {<<: *s, volumes: ['b:/b'], deploy: {placement: {constraints: [node.hostname == ${nodes[1]}]}}}"
  inline_project split "$services" up --wait-timeout 120 &&
    fails 'on different nodes' inline_project split "$services, backup: {<<: *s, volumes: ['a:/a', 'b:/b']}" up &&
    says '^1 1$' "$kubectl" get deployments -n split -o 'jsonpath={.items[*].metadata.generation}' && "$kontiki" compose -p split down --volumes
}
rejected_pod_stops() {
  local unsafe='vpn: {<<: *s, sysctls: [net.ipv4.ip_forward=1]}'
  fails 'forbidden sysctl.*scaled to zero' inline_project rejected "$unsafe" up --wait-timeout 120 &&
    inline_project rejected 'vpn: *s' up --wait-timeout 120 &&
    fails 'forbidden sysctl.*rolling back' inline_project rejected "$unsafe" up --wait-timeout 120 &&
    within 60 says 'vpn +1/1 .* ready' "$kontiki" compose -p rejected ps && "$kontiki" compose -p rejected down
}
image_check_needs_quota() {
  local service='web: {<<: *s, pull_policy: always}'
  inline_project quota "$service" up --wait-timeout 120 && inline_project quota "$service" up --strict --pull always &&
    "$kubectl" create quota -n quota full --hard=pods=1 && within 30 says 'pods: 1/1' "$kubectl" get quota -n quota &&
    says 'cannot check whether .* exceeded quota' inline_project quota "$service" up &&
    fails 'cannot pull .* exceeded quota' inline_project quota "$service" up --pull always &&
    says '^1$' "$kubectl" get deployment -n quota web -o 'jsonpath={.metadata.generation}' && "$kontiki" compose -p quota down
}
