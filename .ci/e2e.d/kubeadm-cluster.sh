# A kubeadm cluster on the test machines alpha and beta. kubeadm writes its certificates, manifests and objects. There are
# no images of Kubernetes, so the commands in the manifests run as processes, and so does kube-proxy.

kubeadm_kubectl() { in_machine alpha kubectl --kubeconfig /var/lib/user.conf --cache-dir /run/kubectl "$@"; }
kubeadm_phase() { in_machine alpha kubeadm init phase "$@" --config /var/lib/kubeadm.yaml; }

kubeadm_machine() { # kubeadm_machine NAME ADDRESS
  new_machine "$1" "$2" && in_machine "$1" sh -ec '
    rm -rf /etc/kubernetes /etc/cni
    mkdir -p /etc/kubernetes/manifests.stopped /etc/cni/net.d' && guard_sysctls "$1"
}

kubeadm_init() {
  in_machine alpha test -e /run/guarded || return 1
  cat >"$work/alpha/encryption.yaml" <<YAML
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aesgcm: {keys: [{name: first, secret: "$(head -c 32 /dev/urandom | base64)"}]}
YAML
  cat >"$work/alpha/kubeadm.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 10.201.0.1}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short | cut -d - -f 1)
networking: {podSubnet: 10.244.0.0/16}
apiServer:
  extraArgs:
  - {name: encryption-provider-config, value: /var/lib/encryption.yaml}
  - {name: service-node-port-range, value: 20000-22000}
YAML
  kubeadm_phase certs all && kubeadm_phase kubeconfig all && kubeadm_phase control-plane all && kubeadm_phase etcd local &&
    in_machine alpha sh -c 'cd /etc/kubernetes && cp admin.conf /var/lib/user.conf && mv manifests/* manifests.stopped' &&
    kubeadm_start && kubeadm_phase upload-config kubeadm && kubeadm_phase bootstrap-token
}

kubeadm_start() {
  local name command
  for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    in_machine alpha mv /etc/kubernetes/manifests.stopped/$name.yaml /etc/kubernetes/manifests || return 1
    # Debian's etcd is older than kubeadm's, and lacks two of its flags.
    mapfile -t command < <(in_machine alpha sed -En '/feature-gates|watch-progress/d; s/^    - (--.*)/\1/p' /etc/kubernetes/manifests/$name.yaml)
    run_on_machine alpha $name $name "${command[@]}"
  done
  within 120 kubeadm_kubectl get --raw /readyz
}

kubeadm_stop() { # kubeadm_stop COMPONENT...
  local name
  for name; do
    in_machine alpha mv "/etc/kubernetes/manifests/$name.yaml" /etc/kubernetes/manifests.stopped && stop_on_machine alpha "$name" || return 1
  done
}

stop_on_machine() { # stop_on_machine MACHINE LOG: stops a command of run_on_machine, by force after 5 seconds
  local pid
  pid=$(in_machine "$1" cat "/run/$2.pid") && in_machine "$1" kill "$pid" || return 1
  within 5 in_machine "$1" test ! -e "/proc/$pid/exe" || in_machine "$1" kill -9 "$pid"
}

kubeadm_node() { # kubeadm_node MACHINE NUMBER: with kubeadm's defaults, such as a self-signed serving certificate
  local own=$work/$1 cidr
  in_machine "$1" test -e /run/guarded || return 1
  cat >"$own/containerd.toml" <<'TOML'
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/local/app:latest"
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni"}
TOML
  cat >"$own/kubelet.yaml" <<'YAML'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /var/lib/ca.crt}}
volumePluginDir: /var/lib/kubelet/volume-plugins
resolvConf: ""
failSwapOn: false
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: 1Gi, imagefs.available: 1Gi}
YAML
  in_machine alpha cat /etc/kubernetes/pki/ca.crt >"$own/ca.crt" &&
    in_machine alpha kubeadm kubeconfig user --config /var/lib/kubeadm.yaml --client-name "system:node:$1" --org system:nodes >"$own/kubelet.conf" &&
    in_machine alpha kubeadm kubeconfig user --config /var/lib/kubeadm.yaml --client-name system:kube-proxy >"$own/proxy.conf" || return 1
  run_on_machine "$1" containerd containerd -c /var/lib/containerd.toml
  within 60 in_machine "$1" ctr -n k8s.io images import "$work/app.tar" && kubeadm_start_agents "$1" &&
    kubeadm_kubectl wait --for=create "node/$1" --timeout=90s &&
    kubeadm_kubectl wait '--for=jsonpath={.spec.podCIDR}' "node/$1" --timeout=90s &&
    cidr=$(kubeadm_kubectl get node "$1" -o 'jsonpath={.spec.podCIDR}') || return 1
  in_machine "$1" tee /etc/cni/net.d/10-bridge.conf <<JSON
{"cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
 "ipam": {"type": "host-local", "subnet": "$cidr"}}
JSON
  in_machine "$1" ip route add 10.244.0.0/16 via "10.201.0.$((3 - $2))" &&
    kubeadm_kubectl wait --for=condition=Ready "node/$1" --timeout=90s
}

kubeadm_start_agents() { # kubeadm_start_agents MACHINE
  run_on_machine "$1" kubelet kubelet --config /var/lib/kubelet.yaml --kubeconfig /var/lib/kubelet.conf \
    --node-ip "$(in_machine "$1" ip -4 -j addr show eth0 | jq -r '.[0].addr_info[0].local')"
  # The conntrack limit is kernel-wide, so kube-proxy must not set it.
  run_on_machine "$1" kube-proxy kube-proxy --kubeconfig /var/lib/proxy.conf --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0
}

kubeadm_stop_agents() { stop_on_machine "$1" kubelet && stop_on_machine "$1" kube-proxy; }

kubeadm_remove_node() { # kubeadm_remove_node MACHINE: drains it, and leaves it as after a reset and a reboot
  kubeadm_kubectl drain "$1" --ignore-daemonsets --timeout=300s && kubeadm_stop_agents "$1" &&
    in_machine "$1" kubeadm reset phase cleanup-node && stop_on_machine "$1" containerd &&
    in_machine "$1" sh -ec 'kube-proxy --cleanup; rm /etc/cni/net.d/*; ip link del cni0; ip route del 10.244.0.0/16'
}
