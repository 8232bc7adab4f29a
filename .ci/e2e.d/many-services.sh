# A node follows SERVICES Services with 25 endpoints each. With KUBE_PROXY=/path/to/kube-proxy, that is measured too.

part_many_services() {
  local count=${SERVICES:-1000}
  new_switch
  new_machine alpha 10.201.0.1
  check 'init starts a control plane' in_machine alpha "$kontiki" init --yes
  check "$count Services are created" create_services "$count"
  serve_endpoints alpha
  check 'the node has rules for all of them' within 120 has_service_rules "$count"
  check 'DNS has the last of them' says '^10\.96\.' \
    in_machine alpha dig +short @10.96.0.10 "s$((count - 1)).many-$(((count - 1) % 4)).svc.cluster.local"
  TRANSCRIPT=1 check 'Kontiki follows changes' time_changes alpha "$node_process"
  TRANSCRIPT=1 check 'the node starts again' restart_node "$count"
  [ -z "${KUBE_PROXY:-}" ] || compare_kube_proxy
  check 'the Services are deleted' kubectl_on_alpha delete namespace many-{0..3} --timeout=600s
  check 'their rules are removed' within 60 has_service_rules 0
  TRANSCRIPT=1 check 'the node has used' peak_memory alpha "$node_process"
  check 'the node restarted only when it was killed' says '^1$' grep -c 'exited: process=alpha/node' "$work/alpha/kontiki/log/supervisor.log"
  stop_machines
}

node_process='kontiki.node.host.Main together kubele[t]'
first_service_ip=10.96.200.1

create_services() { # create_services COUNT
  local part pids=()
  for part in 0 1 2 3; do # one namespace may not have that many rules
    kubectl_on_alpha create namespace many-$part || return 1
    jq -nc --argjson part $part --argjson count "$1" --arg ip $first_service_ip '
      range($part; $count; 4) as $i | "s\($i)" as $name
      | {apiVersion: "v1", kind: "Service", metadata: {name: $name},
         spec: {clusterIP: (if $i == 0 then $ip else "" end), ports: [{port: 80}]}},
        {apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4", ports: [{name: "", port: 9}],
         metadata: {name: $name, labels: {"kubernetes.io/service-name": $name}},
         endpoints: [range($i * 25; $i * 25 + 25) | {
           addresses: ["10.\(128 + (. / 65536 | floor)).\(. / 256 % 256).\(. % 256)"], nodeName: "node-\(. % 3000)",
           conditions: {ready: true, serving: true, terminating: false},
           targetRef: {kind: "Pod", name: "\($name)-5d4f7c9b8-\(.)", uid: "\(10000000 + .)-0000-4000-8000-000000000000"}}]}' |
      kubectl_on_alpha -n many-$part create --validate=false -f - >/dev/null &
    pids+=($!)
  done
  for part in "${pids[@]}"; do wait "$part" || return 1; done
}
has_service_rules() { # has_service_rules COUNT
  [ "$(in_machine alpha nft list map ip kontiki-proxy balanced-services | grep -c 'pick-endpoints-25')" = "$1" ]
}
serve_endpoints() { # serve_endpoints MACHINE: the endpoints of the first Service answer there at port 8080
  in_machine "$1" ip route add local 10.128.0.0/27 dev lo
  run_on_machine "$1" endpoints python3 -m http.server --directory /nonexistent 8080
}
set_endpoint_port() {
  kubectl_on_alpha -n many-0 patch endpointslice s0 --type merge -p "{\"ports\": [{\"name\": \"\", \"port\": $1}]}" >/dev/null
}
await_service() { # await_service MACHINE SECONDS EXIT_CODE: until curl gets a response (0), or is refused (7)
  # shellcheck disable=SC2016 # the machine's shell expands them
  in_machine "$1" timeout "$2" sh -c 'until curl -s -m 1 -o /dev/null "$0"; [ $? = "$1" ]; do sleep 0.02; done' $first_service_ip "$3"
}
time_changes() { # time_changes MACHINE PROCESS_PATTERN
  local change start
  set_endpoint_port 8080 && await_service "$1" 120 0 && set_endpoint_port 9 && await_service "$1" 120 7 || return 1 # the server may still be starting
  for change in 8080:0 9:7 8080:0 9:7 8080:0 9:7; do
    sleep 2 # kube-proxy waits a second between two syncs
    start=$EPOCHREALTIME
    set_endpoint_port "${change%:*}" && await_service "$1" 120 "${change#*:}" || return 1
    seconds_since "$start" 'a change took'
  done
  peak_memory "$1" "$2"
}
seconds_since() { awk -v start="$1" -v now="$EPOCHREALTIME" -v text="$2" 'BEGIN { printf "%s %.2f s\n", text, now - start }'; }
peak_memory() { # peak_memory MACHINE PROCESS_PATTERN
  in_machine "$1" grep -E 'VmHWM|VmRSS' "/proc/$(in_machine "$1" pgrep -f "$2")/status"
}
restart_node() { # restart_node COUNT
  local start=$EPOCHREALTIME
  in_machine alpha kill -9 "$(in_machine alpha pgrep -f "$node_process")" && set_endpoint_port 8080 &&
    await_service alpha 180 0 && seconds_since "$start" 'a restart took' && has_service_rules "$1"
}

compare_kube_proxy() {
  new_machine beta 10.201.0.2
  serve_endpoints beta
  TRANSCRIPT=1 check 'kube-proxy follows changes' measure_kube_proxy
  stop_machine beta
}
measure_kube_proxy() {
  local start=$EPOCHREALTIME
  sed 's,//127.0.0.1:,//10.201.0.1:,' "$work/alpha/kontiki/admin.kubeconfig" >"$work/beta/admin.kubeconfig"
  kubectl_on_alpha create -f - <<<'{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "beta"},
    "status": {"addresses": [{"type": "InternalIP", "address": "10.201.0.2"}]}}' &&
    in_machine beta ip route add 10.96.0.0/16 dev lo && set_endpoint_port 8080 || return 1
  run_on_machine beta kube-proxy "$KUBE_PROXY" --kubeconfig /var/lib/admin.kubeconfig --proxy-mode nftables --hostname-override beta \
    --conntrack-max-per-core 0
  if ! await_service beta "${KUBE_PROXY_SECONDS:-900}" 0; then
    seconds_since "$start" 'it has no rules after' && peak_memory beta "^$KUBE_PROXY"
    return 1
  fi
  seconds_since "$start" 'its start took' && time_changes beta "^$KUBE_PROXY"
}
