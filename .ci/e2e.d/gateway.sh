# LoadBalancer Services and Ingress.

at_gateway() { # at_gateway HOST PATH [CURL FLAG...]
  local host=$1 path=$2
  shift 2
  curl -s -m 5 --resolve "$host:80:10.200.0.11" --resolve "$host:443:10.200.0.11" "$@" "$path"
}
# Sends requests continuously during a rolling restart. None may fail.
rollout_loses_no_request() {
  local code sent=0 lost=0 rollout
  "$kubectl" rollout restart deployment/way || return 1
  timeout 120 "$kubectl" rollout status deployment/way >"$work/rollout" &
  rollout=$!
  while kill -0 "$rollout" 2>/dev/null; do
    code=$(at_gateway way.example http://way.example/ -o /dev/null -w '%{http_code}')
    sent=$((sent + 1))
    [ "$code" = 200 ] || { lost=$((lost + 1)); echo "got HTTP status $code"; }
  done
  wait "$rollout" && [ $sent -gt 0 ] && [ $lost = 0 ]
}
with_tls() { # serves the host's certificate over HTTP/2, and picks up a renewed one without a restart
  local round
  for round in first second; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$round" \
      -addext 'subjectAltName=DNS:way.example' -keyout "$work/way.key" -out "$work/way.crt" 2>/dev/null || return 1
    "$kubectl" create secret tls way --cert "$work/way.crt" --key "$work/way.key" --dry-run=client -o yaml |
      "$kubectl" apply -f - || return 1
    within 20 says '^over HTTP/2$' at_gateway way.example https://way.example/ --cacert "$work/way.crt" -w 'over HTTP/%{http_version}\n' || return 1
  done
}
with_password() { # the Secret is created after the annotation, and then changed
  local password
  "$kubectl" annotate ingress way nginx.ingress.kubernetes.io/auth-{type=basic,secret=way-users} || return 1
  within 20 says 'route is blocked' at_gateway way.example http://way.example/ || return 1
  within 20 says 'way-users does not exist' "$kubectl" get events --field-selector reason=Blocked || return 1
  for password in first second; do
    "$kubectl" create secret generic way-users --from-literal "auth=ann:$(openssl passwd -apr1 $password)" --dry-run=client -o yaml |
      "$kubectl" apply -f - || return 1
    within 20 says "You've hit way-" at_gateway way.example http://way.example/ -u "ann:$password" || return 1
  done
  says 'authentication is required' at_gateway way.example http://way.example/ -u ann:first
}
ingress_and_load_balancer() {
  check 'create a backend Deployment' says created "$kubectl" create deployment way --image=kontiki/kubia --replicas=3
  check 'its pods are ready' within 120 pods_ready 3 app=way
  check 'expose as LoadBalancer' says exposed "$kubectl" expose deployment way --type=LoadBalancer --port=80 --target-port=8080
  check 'the LoadBalancer gets an IP' within 20 says '^10\.200\.0\.1' "$kubectl" get service way -o 'jsonpath={.status.loadBalancer.ingress[0].ip}'
  check 'all three pods respond at that IP' within 20 hits 3 "http://$("$kubectl" get service way -o 'jsonpath={.status.loadBalancer.ingress[0].ip}')/"
  check 'create an Ingress' says created "$kubectl" create ingress way --rule 'way.example/*=way:80,tls=way'
  check 'the Ingress status shows its address' within 20 says '^10\.200\.0\.11$' "$kubectl" get ingress way -o 'jsonpath={.status.loadBalancer.ingress[0].ip}'
  check 'the gateway routes requests to the pods' within 20 says "You've hit way-" at_gateway way.example http://way.example/
  check 'the gateway reports a host without a route' says "no route for host 'other.example'" at_gateway other.example http://other.example/
  check 'no request fails during a rolling restart' rollout_loses_no_request
  check 'TLS and HTTP/2, with certificate renewal' with_tls
  check 'basic authentication from annotations' with_password
  check 'delete the Ingress and its backend' says deleted "$kubectl" delete ingress/way service/way deployment/way secret/way secret/way-users
}
