# One real node among NODES simulated nodes, PODS simulated pods and SERVICES Services, with a NetworkPolicy.
# The checks of the node run while all pods exist. The helpers for Services are in many-services.sh.

part_large_cluster() {
  local nodes=${NODES:-500} pods=${PODS:-5000} services=${SERVICES:-100} simulation
  new_switch
  new_machine alpha 10.201.0.1
  in_machine alpha ip addr add 10.202.255.254/16 dev eth0
  check 'init starts a control plane' in_machine alpha "$kontiki" init --yes --pod-network-cidr 100.0.0.0/9
  check "$services Services are created" create_services "$services"
  serve_endpoints alpha
  check 'a policy is created' kubectl_on_alpha create -f - <<<'{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
    "metadata": {"name": "same-namespace"}, "spec": {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}}'
  TRANSCRIPT=1 check 'a pod starts in the small cluster' time_policy_pod first
  check 'the node has rules for all Services' within 120 has_service_rules "$services"

  local control_plane cpu_before
  control_plane=$(in_machine alpha pgrep -f 'kontiki.node.host.Main (together )?(etcd|apiserve[r])' | paste -sd,)
  cpu_before=$(control_plane_ticks "$control_plane")
  in_machine alpha "$kontiki" simulate --yes --kubeconfig /var/lib/kontiki/admin.kubeconfig --pids "$control_plane" \
    --nodes "$nodes" --node-ips 10.202.0.0/16 --pods "$pods" --lose 1 --silence $((35 + nodes / 200)) >"$work/simulation" 2>&1 &
  simulation=$!
  check "$pods pods run on $nodes nodes" await_simulated_pods $simulation
  echo "      the control plane used $((($(control_plane_ticks "$control_plane") - cpu_before) * 10000 / pods)) µs of CPU per pod until then"
  check 'the node has a route to each of the others' within 60 has_pod_routes "$nodes"
  TRANSCRIPT=1 check 'a pod starts in the large cluster' time_policy_pod second
  TRANSCRIPT=1 check 'the node follows changes of a Service' time_changes alpha "$node_process"
  TRANSCRIPT=1 check 'the node starts again' restart_node "$services"
  TRANSCRIPT=1 check 'a pod starts after the restart' time_policy_pod third

  wait $simulation
  check 'the simulation ends' says '^0$' echo $?
  sed 's/^/      /' "$work/simulation"
  check 'the routes are removed' within 60 has_pod_routes 0
  TRANSCRIPT=1 check 'the node has used' peak_memory alpha "$node_process"
  check 'only the killed process has restarted' says '^1$' grep -c 'exited: process=' "$work/alpha/kontiki/log/supervisor.log"
  stop_machines
}

control_plane_ticks() { # control_plane_ticks PID,...: in hundredths of a second
  local pid
  for pid in ${1//,/ }; do in_machine alpha cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'
}
await_simulated_pods() { # await_simulated_pods PID: the simulation fails by itself if it stalls
  until grep -q 'pods running  *after' "$work/simulation"; do
    ! exited "$1" || { cat "$work/simulation"; return 1; }
    sleep 0.5
  done
}
has_pod_routes() { says "^$1\$" in_machine alpha sh -c 'ip route show proto 75 | grep via | wc -l'; } # has_pod_routes COUNT
time_policy_pod() { # time_policy_pod NAME: until the pod is Ready, and the policy's rules know its address
  local start=$EPOCHREALTIME address
  kubectl_on_alpha run "$1" --image=kontiki/pause:1 >/dev/null &&
    kubectl_on_alpha wait --for=condition=Ready "pod/$1" --timeout=120s >/dev/null &&
    address=$(kubectl_on_alpha get pod "$1" -o 'jsonpath={.status.podIP}') &&
    within 120 says "$address : goto" in_machine alpha nft list map ip kontiki-policies ingress >/dev/null &&
    seconds_since "$start" 'it took'
}
