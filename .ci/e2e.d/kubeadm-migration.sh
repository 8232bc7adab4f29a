# Follows docs/migrate-kubeadm.md. KUBERNETES_PATH lists the directories with Helm and the programs of Kubernetes.
# OBJECTS='5000 50000' measures the migration of clusters of these sizes instead.

part_kubeadm_migration() {
  local PATH=${KUBERNETES_PATH:+$KUBERNETES_PATH:}$PATH failed_before=$failed count
  check 'KUBERNETES_PATH has Kubernetes and Helm' hash kubeadm kubelet kubectl kube-{apiserver,controller-manager,scheduler,proxy} helm
  [ "$failed" = "$failed_before" ] || return
  new_switch
  kubeadm_machine alpha 10.201.0.1
  kubeadm_machine beta 10.201.0.2
  images=$work images_archive app.tar hello
  check 'kubeadm sets up a control plane' kubeadm_init
  check 'a kubelet runs on the control plane' kubeadm_node alpha 1
  check 'a kubelet runs on a worker' kubeadm_node beta 2
  check 'workloads, custom resources and a Helm release are installed' migration_install
  for count in ${OBJECTS:-}; do TRANSCRIPT=1 check "a cluster with $count more objects is migrated" migration_measure "$count"; done
  if [ -z "${OBJECTS:-}" ]; then
    [ "$failed" != "$failed_before" ] || migration_take_over
    [ "$failed" != "$failed_before" ] || migration_roll_back
    [ "$failed" != "$failed_before" ] || migration_replace_nodes
  fi
  stop_machines
}

migration_take_over() {
  check '--check reads the running cluster' says 'objects can be migrated' migration_cli migrate --check
  check 'migrate refuses a running control plane' fails 'still runs' migration_cli migrate
  check 'neither created a data directory' test ! -e "$work/alpha/kontiki"
  check 'the old control plane stops' migration_record_and_stop
  check 'a migration is killed' migration_interrupt
  check 'a rerun migrates from the running etcd' migration_cli migrate --kubelet-insecure-tls
  check 'etcd stops' kubeadm_stop etcd
  migration_source_digest >"$work/source.before"
  check 'init starts the control plane' migration_cli init --yes
  check 'helm upgrade works, and both kubelets start its pods' migration_helm second
  TRANSCRIPT=1 check 'the objects are equal' migration_compare
  migration_check_workloads
  check 'an allocated node port stays allocated' fails 'already allocated' \
    kubeadm_kubectl create service nodeport taken --tcp 80 --node-port 20080
  check 'kubectl top reads the old kubelets' within 60 says '^beta +[0-9]+m' kubeadm_kubectl top nodes
  check 'status shows a healthy control plane' says 'apiserver +running' migration_cli status
  check 'the certificates are valid' migration_cli pki verify
}

migration_roll_back() {
  check 'reset removes Kontiki' migration_cli reset --yes
  check "etcd's and kubeadm's files are unchanged" unchanged "$work/source.before" migration_source_digest
  check 'the old control plane starts again' migration_restart_kubernetes
  check 'helm upgrade works on Kubernetes again' migration_helm third
  migration_check_workloads
}

migration_replace_nodes() {
  check 'a second migration reads a snapshot' migration_from_snapshot
  check 'by default, a self-signed kubelet is not trusted' fails 'certificate|SSL|TLS' kubeadm_kubectl logs db-0
  check 'init can turn the verification off' migration_cli init --apiserver-arg kubeadm-kubelet-insecure-tls=true
  check "migrate node refuses a host with kubeadm's kubelet" fails 'port 10250 is in use' migration_cli migrate node
  check 'the cluster is backed up and restored' migration_backup
  check 'down stops only the control plane' migration_cli down --keep-data
  check 'up starts it again' migration_cli up --yes
  migration_check_workloads
  check 'the key for Secrets is rotated' migration_cli secrets rotate
  new_machine gamma 10.201.0.3
  check 'a second control plane joins, reaches an old kubelet, and leaves' migration_second_control_plane
  check 'the worker is replaced with join' migration_replace_worker
  check 'pods on both kinds of node reach the Service' migration_traffic
  check "migrate node replaces the control plane's kubelet" migration_replace_control_plane
  check 'the StatefulSet has its data on the Kontiki node' within 120 says '^precious$' kubeadm_kubectl exec db-0 -- /busybox cat /data/file
  check 'the settings for kubeadm nodes are removed' migration_cli init --apiserver-arg kubeadm-nodes-before- \
    --apiserver-arg kubeadm-kubelet-insecure-tls- --controllers-arg node-disk-class-
  check 'pods on both Kontiki nodes reach the Service' migration_traffic
  check 'the nodes reach each other' within 60 migration_cli status --network
}

migration_check_workloads() {
  check 'the same containers are running' diff "$work/containers.before" <(migration_containers)
  check 'exec finds the data of the StatefulSet' says '^precious$' kubeadm_kubectl exec db-0 -- /busybox cat /data/file
  check 'logs work' says '^hello$' kubeadm_kubectl logs db-0
  check "a pod's old token reads the Secret" says czNjcmV0 migration_read_secret pod
  check 'an old token Secret does too' says czNjcmV0 migration_read_secret legacy
  check 'pods on both nodes reach the Service' migration_traffic
}

migration_cli() { in_machine alpha "$kontiki" "$@"; }

migration_install() {
  local manifests=$root/.ci/e2e.d/kubeadm-migration.yaml workload
  mkdir -p "$work/chart/templates" "$work/alpha/volume"
  printf '%s\n' 'apiVersion: v2' 'name: chart' 'version: 1.0.0' >"$work/chart/Chart.yaml"
  sed -n '/^kind: DaemonSet/,/^---/{s/role: agent/role: {{ .Values.role }}/; p}' "$manifests" >"$work/chart/templates/agent.yaml"
  kubeadm_kubectl label --overwrite node alpha node-role.kubernetes.io/control-plane= || return 1
  # The custom resource is accepted once its CRD is established.
  within 60 kubeadm_kubectl apply --server-side -f "$manifests" && migration_helm first || return 1
  for workload in deployment/web statefulset/db daemonset/agent; do kubeadm_kubectl rollout status $workload --timeout=120s || return 1; done
  kubeadm_kubectl wait --for=condition=Complete job/once --timeout=60s &&
    kubeadm_kubectl patch widget one --type merge -p "$(kubeadm_kubectl get deployment web -o json |
      jq -c '{metadata: {ownerReferences: [{apiVersion, kind, name: .metadata.name, uid: .metadata.uid}]}}')" &&
    kubeadm_kubectl exec db-0 -- /busybox sh -c 'echo precious >/data/file' &&
    kubeadm_kubectl exec db-0 -- /busybox cat /var/run/secrets/kubernetes.io/serviceaccount/token >"$work/pod.token" &&
    kubeadm_kubectl get secret legacy -o 'jsonpath={.data.token}' | base64 -d >"$work/legacy.token" &&
    grep -qa k8s:enc:aesgcm "$work/alpha/etcd/member/snap/db" &&
    migration_containers >"$work/containers.before" && [ "$(wc -l <"$work/containers.before")" = 10 ]
}

migration_helm() { # migration_helm ROLE: only the first call may install the release
  in_machine alpha env HOME=/run/helm helm --kubeconfig /var/lib/user.conf -n release upgrade app "$work/chart" --set "role=$1" \
    "--install=$([ "$1" = first ] && echo true || echo false)" --create-namespace &&
    kubeadm_kubectl -n release rollout status daemonset/agent --timeout=300s &&
    kubeadm_kubectl -n release wait --for=condition=Ready pod -l "role=$1"
}

migration_containers() { # the IDs and PIDs of the default namespace's containers and sandboxes, from containerd
  local machine
  for machine in alpha beta; do
    in_machine $machine ctr -n k8s.io tasks ls | awk '$3 == "RUNNING" { print $1, $2 }' |
      grep -Ff <(in_machine $machine ctr -n k8s.io containers ls -q 'labels."io.kubernetes.pod.namespace"==default')
  done | sort
}

migration_read_secret() { # migration_read_secret TOKEN: through the Service, as a pod would
  within 180 in_machine beta curl -sSf -m 5 --noproxy '*' --cacert /var/lib/ca.crt -H "Authorization: Bearer $(cat "$work/$1.token")" \
    https://10.96.0.1/api/v1/namespaces/default/secrets/password
}

migration_traffic() {
  local node
  for node in alpha beta; do within 120 says '^hello$' migration_request $node || return 1; done
}
migration_request() { # migration_request NODE
  kubeadm_kubectl exec "$(kubeadm_kubectl get pods -l app=agent --field-selector "spec.nodeName=$1" -o name)" -- \
    /busybox timeout 3 /busybox wget -qO- http://10.96.0.80/text
}

migration_dump() { kubeadm_kubectl get "$(paste -sd , "$work/resources")" -A -o json --show-managed-fields; }
migration_record_and_stop() {
  kubeadm_stop kube-controller-manager kube-scheduler &&
    kubeadm_kubectl api-resources --verbs=watch -o name >"$work/resources" && migration_dump >"$work/objects.before" &&
    kubeadm_stop kube-apiserver
}
migration_compare() {
  migration_dump >"$work/objects.after" &&
    jq -rsf "$root/.ci/e2e.d/kubeadm-migration.jq" "$work/objects.before" "$work/objects.after"
}
migration_source_digest() { in_machine alpha find /var/lib/etcd /etc/kubernetes -type f -exec sha256sum {} + | sort; }

migration_interrupt() { # kills the command while it writes the datastore
  within 30 migration_lease_expired || return 1
  in_machine alpha timeout 60 sh -c '"$0" migrate & until [ -e /var/lib/kontiki/store ]; do sleep 0.01; done; kill -9 $!' "$kontiki" &&
    test ! -e "$work/alpha/kontiki/cluster.json"
}
migration_etcdctl() {
  local pki=/etc/kubernetes/pki
  in_machine alpha etcdctl --cacert $pki/etcd/ca.crt --cert $pki/apiserver-etcd-client.crt --key $pki/apiserver-etcd-client.key "$@"
}
migration_lease_expired() { says '"Count" : 0' migration_etcdctl get --prefix /registry/masterleases/ -w fields; }

migration_restart_kubernetes() {
  local machine
  kubeadm_start || return 1
  for machine in alpha beta; do kubeadm_stop_agents $machine && kubeadm_start_agents $machine || return 1; done
}

migration_from_snapshot() {
  kubeadm_stop kube-{controller-manager,scheduler,apiserver} && migration_etcdctl snapshot save /var/lib/snapshot.db &&
    kubeadm_stop etcd && migration_cli migrate --snapshot /var/lib/snapshot.db && migration_cli init --yes
}

migration_backup() {
  echo 'a passphrase' >"$work/phrase"
  migration_cli backup create /var/lib/backup --passphrase-file "$work/phrase" && migration_cli reset --yes &&
    migration_cli backup restore /var/lib/backup --passphrase-file "$work/phrase"
}

migration_second_control_plane() {
  local command key
  read -ra command < <(migration_cli token create --print-join-command)
  key=$(migration_cli init phase upload-certs | grep -oE '[0-9a-f]{64}' | tail -n 1) &&
    in_machine gamma "$kontiki" "${command[@]:1}" --control-plane --certificate-key "$key" &&
    within 60 says '^hello$' kubeadm_kubectl --server https://10.201.0.3:6443 logs db-0 && in_machine gamma "$kontiki" reset --yes
}

migration_replace_worker() {
  local command
  read -ra command < <(migration_cli token create --print-join-command)
  kubeadm_remove_node beta && kubeadm_kubectl delete node beta && in_machine beta "$kontiki" "${command[@]:1}" &&
    in_machine beta "$kontiki" image load "$work/app.tar"
}
migration_replace_control_plane() {
  kubeadm_remove_node alpha && migration_cli migrate node && migration_cli image load "$work/app.tar" && kubeadm_kubectl uncordon alpha
}

migration_measure() { # migration_measure COUNT: fills the cluster up to COUNT pods, Secrets, ConfigMaps and custom resources
  local have
  have=$(cat "$work/filled" 2>/dev/null || echo 0)
  echo "$1" >"$work/filled"
  kubeadm_stop kube-controller-manager kube-scheduler || return 1
  kubeadm_kubectl get pod db-0 -o json | jq -r --argjson have "$have" --argjson count "$1" \
    --arg token "$(kubeadm_kubectl create token default)" '("x" * 1024) as $text | [
      ["api/v1", "pods", {spec: (.spec | del(.nodeName) | .schedulingGates = [{name: "never"}])}],
      ["api/v1", "secrets", {stringData: {$text}}], ["api/v1", "configmaps", {data: {$text}}],
      ["apis/example.com/v1", "widgets", {apiVersion: "example.com/v1", kind: "Widget", spec: {color: $text}}]] as $kinds |
    range($have; $count) as $i | $kinds[$i % 4] | (if $i > $have then "next" else empty end), "fail", "noproxy *", "output /dev/null",
      "url https://10.201.0.1:6443/\(.[0])/namespaces/default/\(.[1])", "cacert /var/lib/ca.crt", "oauth2-bearer \($token)",
      "json \(.[2] + {metadata: {name: "fill-\($i)"}} | tojson | tojson)"' | in_machine alpha curl --no-progress-meter --parallel --fail-early -K - &&
    kubeadm_stop kube-apiserver && within 30 migration_lease_expired >/dev/null &&
    in_machine alpha /usr/bin/time -f 'migrate: %e s, %U s user CPU, %M KiB peak' "$kontiki" migrate | grep migrated && kubeadm_stop etcd &&
    in_machine alpha /usr/bin/time -f 'init: %e s' "$kontiki" init --yes >/dev/null &&
    says "^$(($1 / 4 + 1))$" wc -l < <(kubeadm_kubectl get widgets -o name) && migration_cli reset --yes >/dev/null && kubeadm_start
}
