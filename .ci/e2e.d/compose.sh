# Runs the projects in the directory "compose" with 'kontiki compose'.

compose_stack() { # runs in the part "cluster"
  check 'kontiki compose starts a Swarm stack' says 'agent +2/2' compose stack up --strict --wait-timeout 120
  check 'the stack is updated under load with no failed request' stack_is_updated
  check 'kontiki compose removes the stack' compose stack down
}

compose_applications() {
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
  check 'a failed update is rolled back with no failed request' stack_is_rolled_back
  check 'the Marathon example of the manual serves from two nodes' marathon_example
  check 'kontiki down' "$kontiki" down --grace-period 0 --data-dir "$data"
}

compose() { "$kontiki" compose --project-directory "$root/.ci/e2e.d/compose/$1" "${@:2}"; } # compose PROJECT ARGUMENT...
compose_address() { compose "$1" ps | grep -oE '10\.200\.0\.[0-9]+:[0-9]+'; }
compose_get() { # compose_get PROJECT PATH [CURL-OPTION...]
  local address
  address=$(compose_address "$1") && curl -fsS -m 5 "http://$address$2" "${@:3}"
}

stack_under_load() { # stack_under_load COMMAND...: every request succeeds until the replaced pods are gone
  local address client code
  address=$(compose_address stack) && within 30 says hello curl -fsS -m 2 "http://$address/" || return 1
  curl -fsS -N -m 10 --fail-early --rate 100/s "http://$address/?[1-30000]" >"$work/responses" &
  client=$!
  "$@" && within 60 stack_has_two_pods
  code=$?
  kill "$client" || { echo 'a request failed'; return 1; }
  sort "$work/responses" | uniq -c
  return $code
}
stack_has_two_pods() { [ "$("$kubectl" get pods -n stack -l compose.kontiki.io/service=web -o name | wc -l)" = 2 ]; }
stack_is_updated() {
  RELEASE=two stack_under_load compose stack up --wait-timeout 120 && grep -qx one "$work/responses" && grep -qx two "$work/responses"
}
stack_is_rolled_back() {
  compose stack up && LISTEN=9999 stack_under_load fails 'web: unhealthy .*refused.*rolling back' compose stack up &&
    within 30 says 'web +2/2 .* ready' compose stack ps
}

guestbook_starts() { compose guestbook up --strict && within 20 compose_get guestbook / && says '^guests: Ada$' compose_get guestbook / -d name=Ada; }
guestbook_is_segmented() {
  local probe=(/usr/lib/postgresql/15/bin/pg_isready -h db)
  "$kubectl" exec -n guestbook deployment/app -- "${probe[@]}" && fails 'no response' "$kubectl" exec -n guestbook deployment/proxy -- "${probe[@]}"
}
guestbook_keeps_data() {
  says 'db-data is kept' compose guestbook down && compose guestbook up --bind-mounts copy && within 20 says '^guests: Ada$' compose_get guestbook /
}

compose_image() {
  "$root/.ci/packages" buildah=buildah || return 1
  printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/graph"\nrunroot = "%s/run"\n' "$work/buildah" "$work/buildah" >"$work/storage.conf"
  "$root/.ci/image" docker.io/kontiki/compose-test:latest "$work/compose.tar" postgresql-15 php-cli php-pgsql nginx redis-server &&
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

marathon_example() {
  "$kontiki" ctl create namespace store &&
    awk '/^```/ { yaml = /yaml/; next } yaml' "$root/docs/swarm-marathon.md" | "$kontiki" ctl apply -f - &&
    timeout 120 "$kontiki" ctl rollout status -n store deployment/web &&
    says 'kn1 kn2|kn2 kn1' "$kubectl" get pods -n store -o 'jsonpath={.items[*].spec.nodeName}' &&
    within 20 says '^welcome$' curl -fsS -m 2 "http://$("$kubectl" get service -n store web -o 'jsonpath={.status.loadBalancer.ingress[0].ip}'):10000/"
}
