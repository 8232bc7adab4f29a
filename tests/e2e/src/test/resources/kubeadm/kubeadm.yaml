apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 10.201.0.1}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: KUBEADM_VERSION
networking: {podSubnet: 10.244.0.0/16}
apiServer:
  extraArgs:
  - {name: encryption-provider-config, value: /var/lib/encryption.yaml}
  - {name: service-node-port-range, value: 20000-22000}
