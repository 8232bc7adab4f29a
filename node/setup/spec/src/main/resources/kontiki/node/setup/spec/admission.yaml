# Kontiki rewrites this file. To change it, pass a copy with --apiserver-arg admission-control-config-file.
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    defaults: {enforce: baseline, warn: baseline, audit: restricted}
    exemptions: {namespaces: [kube-system]}
