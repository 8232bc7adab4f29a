# Two named clusters on a test machine share a Service. "east" is also the hub.

part_multicluster_services() {
  start_cluster_set
  check 'west has a pod and a Service' start_named_server kontiki-west
  check 'east has a pod and a Service' start_named_server kontiki-east
  echo '{"apiVersion": "multicluster.x-k8s.io/v1alpha1", "kind": "ServiceExport", "metadata": {"name": "web"}}' >"$work/laptop/export.json"
  check 'west exports its Service' within 60 in_context kontiki-west apply -f /var/lib/export.json
  check 'east imports it' within 120 says 'web +ClusterSetIP +10\.97\..*True +Valid' in_context kontiki-east get serviceimports
  check 'traffic is not routed by default' fails '100% packet loss' pod_pings kontiki-east "$(pod_ip_in kontiki-west)"
  check "the guide's commands connect the clusters" connect_cluster_set
  check 'the clusterset.local name reaches west' within 60 says ' kontiki-west$' request_imported_service
  check 'the cluster.local name stays in east' reaches_own_server kontiki-east
  check 'west deletes the export' in_context kontiki-west delete serviceexport web
  check 'the name no longer resolves' within 60 fails 'bad address' request_imported_service
  check 'down of west' laptop_kontiki down --yes --name west --grace-period 0
  check 'down of east' laptop_kontiki down --yes --name east --grace-period 0
  stop_machines
}

start_cluster_set() {
  local member
  new_switch
  new_machine laptop 10.201.0.1
  on_laptop sh -ec 'mkdir -p /var/lib/home; mount --make-rshared /'
  check 'up --name east' laptop_kontiki up --yes --isolated --name east
  check 'up --name west' laptop_kontiki up --yes --isolated --name west --nodes 2
  check 'the pods of west avoid the node that the route points to' on_laptop "$kubectl" --context kontiki-west cordon west-kn1
  start_federation_process hub east
  for member in east west; do
    laptop_kontiki federation token $member --context kontiki-east >"$work/laptop/token"
    check "$member joins" laptop_kontiki federation join /var/lib/token --context kontiki-$member
    start_federation_process agent $member
    start_federation_process services $member
  done
}

start_federation_process() { # start_federation_process COMMAND CLUSTER: it stops with the machine
  (laptop_kontiki federation "$1" --context "kontiki-$2" >"$work/$2-$1.log" 2>&1 &)
}
connect_cluster_set() { on_laptop sh -ec "$(awk '/^ip link add/ { on = 1 } /^```/ { on = 0 } on' "$root/docs/multicluster-services.md")"; }
request_imported_service() { in_context kontiki-east exec kontiki-east -- timeout 5 wget -qO- http://web.default.svc.clusterset.local; }
