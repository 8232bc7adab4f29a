# The helpers for Services that large-cluster.sh uses.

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
