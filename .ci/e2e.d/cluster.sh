# Parts that each start a cluster with two nodes, three datastore members and a gateway.

start_cluster() {
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --members 3 --gateway --data-dir "$data"
  check 'every node is ready' within 30 "$kubectl" wait --for=condition=Ready node/kn1 node/kn2
}
stop_cluster() { check 'kontiki down' "$kontiki" down --yes --grace-period 0 --data-dir "$data"; }

part_restarts() {
  local component hanging
  start_cluster
  another_cluster
  wrong_certificates
  component_flags
  hanging=$(pid_of kn2/proxy)
  kill -STOP "$hanging"
  check 'the control plane is one process, and so is each node' processes_are_shared
  for component in store-m1 scheduler kn1/kubelet kn1/containerd; do
    check "$component is restarted after a kill" survives "$component"
  done
  check 'kn2/proxy is restarted after it hangs' within 90 restarted kn2/proxy "$hanging"
  check 'the cluster still accepts a Deployment' within 30 says created "$kubectl" create deployment after --image=kontiki/kubia
  check 'the Deployment rolls out' says 'successfully rolled out' timeout 180 "$kubectl" rollout status deployment/after
  check 'a pod restarts after its shim is killed' shim_killed
  check 'a new supervisor adopts the processes of a killed one' supervisor_killed
  stop_cluster
}

restarted() { # restarted COMPONENT OLD-PID: ignores the health of other components
  { "$kontiki" status --data-dir "$data" || true; } | awk -v name="$1" -v old="$2" '$1 == name && $2 == "running" && $3 != old { found = 1 } END { exit !found }'
}
survives() { # survives COMPONENT: kills it, and waits until it runs again
  local pid
  pid=$("$kontiki" status --data-dir "$data" | awk -v name="$1" '$1 == name { print $3 }')
  [ -n "$pid" ] || { echo "no such component: $1"; return 1; }
  kill -9 "$pid"
  within 120 restarted "$1" "$pid"
}
