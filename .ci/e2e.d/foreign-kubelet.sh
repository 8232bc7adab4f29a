# The upstream kubelet joins with a bootstrap token, as docs/multi-node.md describes. Needs KUBELET=/path/to/kubelet.

part_foreign_kubelet() {
  check 'KUBELET is an upstream kubelet' says '^Kubernetes v' "${KUBELET:-false}" --version
  [ -x "${KUBELET:-}" ] || return
  new_switch
  new_machine alpha 10.201.0.1
  new_machine beta 10.201.0.2
  printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: ClusterConfiguration' --- \
    'apiVersion: kubelet.config.k8s.io/v1beta1' 'kind: KubeletConfiguration' 'systemReserved: {cpu: 123m}' >"$work/alpha/cluster.yaml"
  check 'init starts a control plane' in_machine alpha "$kontiki" init --yes --config /var/lib/cluster.yaml
  check 'containerd runs on another machine' foreign_containerd
  check "a bootstrap token can read the kubelet's configuration" foreign_files
  check 'the kubelet joins and becomes Ready' foreign_ready
  check 'both kubelets use the settings given to init' says '877m [0-9]*877m$' kubectl_on_alpha get nodes -o 'jsonpath={.items[*].status.allocatable.cpu}'
  check 'pods on both nodes reach each other and their Service' pods_and_service_reachable
  check 'logs of a pod on the upstream kubelet' says 'Kubia server starting' kubectl_on_alpha logs on-beta
  check 'exec in a pod on the upstream kubelet' says '^on-beta$' kubectl_on_alpha exec on-beta -- hostname
  [ -z "${PODS:-}" ] || TRANSCRIPT=1 check "both kubelets start $PODS pods" compare_pod_startup
  check 'a CA that the kubelet does not use is rotated' says 'no longer trusted' in_machine alpha "$kontiki" pki rotate node
  check "the kubelet's CA is rotated step by step" foreign_rotation
  stop_machines
}

pods_and_service_reachable() {
  local node other address
  for node in alpha beta; do
    kubectl_on_alpha run on-$node --image=kontiki/kubia --image-pull-policy=IfNotPresent --labels=app=both \
      --overrides="{\"spec\":{\"nodeName\":\"$node\",\"containers\":[{\"name\":\"on-$node\",\"image\":\"kontiki/kubia\",\"imagePullPolicy\":\"Never\",\"ports\":[{\"containerPort\":8080,\"hostPort\":8088}]}]}}" || return 1
  done
  kubectl_on_alpha expose pod on-alpha --name both --selector app=both --port 80 --target-port 8080 &&
    kubectl_on_alpha wait --for=condition=Ready pod/on-alpha pod/on-beta --timeout=60s || return 1
  for node in alpha beta; do
    other=$([ $node = alpha ] && echo beta || echo alpha)
    address=$(kubectl_on_alpha get pod on-$other -o 'jsonpath={.status.podIP}')
    within 20 says "hit on-$other" kubectl_on_alpha exec on-$node -- timeout 3 wget -qO- "http://$address:8080/" &&
      within 20 says "hit on-" kubectl_on_alpha exec on-$node -- timeout 3 wget -qO- http://both.default.svc.cluster.local/ &&
      within 20 says "hit on-$other" in_machine $node curl -s -m 3 "http://10.201.0.$([ $other = alpha ] && echo 1 || echo 2):8088/" || return 1
  done
}

compare_pod_startup() { # three interleaved runs; alpha has Kontiki's kubelet
  local node
  for node in beta alpha alpha beta beta alpha; do time_pod_startup $node || return 1; done
}
time_pod_startup() { # time_pod_startup MACHINE
  local number start before after name ready times=()
  local -A seen=()
  for number in $(seq "$PODS"); do
    printf -- '---\n{apiVersion: v1, kind: Pod, metadata: {name: start-%s, labels: {app: start}}, spec: {nodeName: %s, %s}}\n' \
      "$number" "$1" 'containers: [{name: main, image: "kontiki/pause:1"}]'
  done >"$work/alpha/pods.yaml"
  before=$(cpu_ticks "$1") start=$EPOCHREALTIME
  kubectl_on_alpha create -f /var/lib/pods.yaml --validate=false >/dev/null || return 1
  while [ ${#times[@]} -lt "$PODS" ] && read -r name ready _; do
    if [ "$ready" = 1/1 ] && [ -z "${seen[$name]:-}" ]; then seen[$name]=1 times+=("$EPOCHREALTIME"); fi
  done < <(kubectl_on_alpha get pods -l app=start --watch --no-headers --request-timeout=120s)
  after=$(cpu_ticks "$1")
  [ ${#times[@]} = "$PODS" ] && kubectl_on_alpha delete pods -l app=start >/dev/null || return 1
  echo "$1 $start ${times[PODS / 2]} ${times[-1]} $before $after" | awk '{
    printf "%s: half Ready after %.1f s, all after %.1f s; CPU time: runtime %.1f s, kubelet %.1f s\n",
      $1, $3 - $2, $4 - $2, ($7 - $5) / 100, ($8 - $6) / 100 }'
}
cpu_ticks() { # cpu_ticks MACHINE: of containerd and its shims, and of the kubelet's process, with their finished children
  in_machine "$1" sh -c 'for pids in "$(pgrep ^containerd)" "$(pgrep -f "kubelet --(kube)?confi[g]")"; do
    for pid in $pids; do cat /proc/$pid/stat; done | awk "{ sum += \$14 + \$15 + \$16 + \$17 } END { printf \"%d \", sum }"
  done'
}

run_on_machine() { # run_on_machine MACHINE LOG COMMAND...: runs in the background until the machine stops
  mkdir -p "$work/upstream-log"
  in_machine "$1" setsid -f sh -c 'echo $$ >"/run/$0.pid"; exec "$@"' "${@:2}" </dev/null >>"$work/upstream-log/$1-$2.log" 2>&1
}
guard_sysctls() { # guard_sysctls MACHINE
  # The kubelet writes kernel-wide sysctls. These mounts keep them inside the test machine.
  in_machine "$1" sh -ec '
    for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
      cat /proc/sys/$setting >/run/${setting##*/}
      mount --bind /run/${setting##*/} /proc/sys/$setting
    done
    sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
    touch /run/guarded'
}
foreign_containerd() { # uses the containerd configuration of the other machine
  local image own=/var/lib/engine
  mkdir -p "$work"/beta/{engine/cni,kubelet/conf.d}
  sed "s|/var/lib/kontiki/nodes/alpha|$own|; /tls_/d" "$work/alpha/kontiki/nodes/alpha/containerd.toml" >"$work/beta/engine/config.toml"
  cp -a "$work/alpha/kontiki/nodes/alpha/cni-bin" "$work/beta/engine" || return 1
  guard_sysctls beta || return 1
  run_on_machine beta containerd containerd -c $own/config.toml
  for image in pause kubia; do
    within 60 in_machine beta ctr -a $own/containerd.sock -n k8s.io images import "$work/alpha/kontiki/images/$image.tar" || return 1
  done
}
kubectl_bootstrap() { in_machine beta "$kubectl" --kubeconfig /var/lib/kubelet/bootstrap.conf "$@"; }
foreign_files() {
  local own=$work/beta/kubelet
  cp "$work/alpha/kontiki/pki/apiserver/ca.crt" "$own" &&
    kubectl_bootstrap config set-cluster kontiki --server https://10.201.0.1:6443 --certificate-authority /var/lib/kubelet/ca.crt &&
    kubectl_bootstrap config set-credentials new --token "$(in_machine alpha "$kontiki" token create)" &&
    kubectl_bootstrap config set-context new --cluster kontiki --user new && kubectl_bootstrap config use-context new &&
    kubectl_bootstrap -n kube-system get configmap kubelet-config -o 'jsonpath={.data.kubelet}' >"$own/config.yaml" &&
    kubectl_bootstrap -n kube-system get configmap kubelet-config -o 'jsonpath={.data.common}' >"$own/conf.d/common.conf" &&
    kubectl_bootstrap -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.kubelet-client-ca\.crt}' >"$own/client-ca.crt" || return 1
  cat >"$own/conf.d/machine.conf" <<'YAML'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///var/lib/engine/containerd.sock
volumePluginDir: /var/lib/kubelet/volume-plugins
resolvConf: ""
failSwapOn: false
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 1Gi, imagefs.available: 1Gi}
YAML
}
foreign_start() {
  local own=/var/lib/kubelet
  in_machine beta test -e /run/guarded || return 1
  run_on_machine beta kubelet "$KUBELET" --config $own/config.yaml --config-dir $own/conf.d --node-ip 10.201.0.2 \
    --bootstrap-kubeconfig $own/bootstrap.conf --kubeconfig $own/kubelet.conf
}
foreign_ready() {
  foreign_start && within 90 kubectl_on_alpha get node beta || return 1
  run_on_machine beta proxy "$kontiki" proxy --kubeconfig /var/lib/kubelet/kubelet.conf --node-name beta --node-ip 10.201.0.2 \
    --cluster-dns 10.96.0.10 --upstream-dns '' --cni-conf-dir /var/lib/engine/cni
  kubectl_on_alpha wait --for=condition=Ready node/beta --timeout=180s
}
foreign_rotation() {
  local rotate=(in_machine alpha "$kontiki" pki rotate apiserver-node) authority=$work/alpha/kontiki/pki/apiserver-node/ca.crt
  fails 'beta: make sure their kubelets trust' "${rotate[@]}" && cp "$authority" "$work/beta/kubelet/client-ca.crt" &&
    "${rotate[@]}" --step && fails 'beta: have their kubelets request' "${rotate[@]}" &&
    in_machine beta sh -c 'kill -9 "$(cat /run/kubelet.pid)" && rm -r /var/lib/kubelet/pki' && foreign_start &&
    within 60 approve_foreign_csr && within 60 test -L "$work/beta/kubelet/pki/kubelet-server-current.pem" &&
    says 'no longer trusted' "${rotate[@]}" --step && cp "$authority" "$work/beta/kubelet/client-ca.crt" &&
    within 60 says '^on-beta$' kubectl_on_alpha exec on-beta -- hostname
}
approve_foreign_csr() { # a CSR for a node that is already Ready is not approved automatically
  kubectl_on_alpha certificate approve $(kubectl_on_alpha get csr | awk '/system:bootstrap:.*Pending/ { print $1 }')
}
