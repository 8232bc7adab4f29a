# Kontiki rewrites this file. To change it, pass a copy with --apiserver-arg audit-policy-file.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
# Probes, heartbeats and leader election would fill the log.
- level: None
  nonResourceURLs: [/healthz, /livez, /readyz]
- level: None
  userGroups: ["system:nodes"]
  verbs: [get, update, patch]
  namespaces: [kube-node-lease]
  resources: [{group: coordination.k8s.io, resources: [leases]}]
- level: None
  users: ["system:kube-controller-manager", "system:kube-scheduler"]
  verbs: [get, update, patch]
  namespaces: [kube-system]
  resources: [{group: coordination.k8s.io, resources: [leases]}]
# Only roles and bindings are logged with their bodies, because any other object can hold a credential.
- level: Request
  verbs: [create, update, patch]
  resources: [{group: rbac.authorization.k8s.io}]
- level: Metadata
