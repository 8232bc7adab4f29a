# Parts that each start a cluster with two nodes, three datastore members and a gateway.

start_cluster() {
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --members 3 --gateway --data-dir "$data"
  check 'every node is ready' within 30 "$kubectl" wait --for=condition=Ready node/kn1 node/kn2
}
stop_cluster() { check 'kontiki down' "$kontiki" down --yes --grace-period 0 --data-dir "$data"; }

part_workloads() {
  start_cluster
  check 'an image is pulled from a registry' from_registry
  workload_controllers
  storage
  ingress_and_load_balancer
  log_search
  # The image checks compare containerd's snapshots, which a pod changes while it stops.
  check 'the pods of earlier checks are gone' within 120 no_pods --all-namespaces
  images_and_registries
  stop_cluster
}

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

# Runs a pod from an image that exists only in a registry on the node's loopback interface. The original image is
# still treated as imported, and is not pulled.
from_registry() {
  local node=kn1 image=127.0.0.1:5000/kubia:v1 registry code
  local engine=(ctr -a "$data/nodes/$node/containerd.sock" -n k8s.io)
  printf 'version: 0.1\nstorage:\n  filesystem:\n    rootdirectory: %s\nhttp:\n  addr: 127.0.0.1:5000\n' \
    "$work/registry" >"$work/registry.yaml"
  nsenter --net=/run/netns/$node docker-registry serve "$work/registry.yaml" >"$work/registry.log" 2>&1 &
  registry=$!
  within 20 nsenter --net=/run/netns/$node curl -sf http://127.0.0.1:5000/v2/ &&
    "${engine[@]}" images tag --force docker.io/kontiki/kubia:latest "$image" &&
    nsenter --net=/run/netns/$node "${engine[@]}" images push --plain-http "$image" &&
    "${engine[@]}" images rm "$image" &&
    "$kubectl" run registered --image="$image" --overrides='{"spec":{"nodeName":"kn1"}}' &&
    within 120 pods_ready 1 run=registered &&
    says 'Successfully pulled image' "$kubectl" describe pod registered &&
    "$kubectl" run imported --image=kontiki/kubia --overrides='{"spec":{"nodeName":"kn1"}}' &&
    within 60 pods_ready 1 run=imported &&
    "$kubectl" delete pod registered imported --grace-period=1
  code=$?
  kill "$registry"
  wait "$registry" 2>/dev/null
  return $code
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
