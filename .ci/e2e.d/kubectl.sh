# Everyday kubectl commands on a running two-node cluster.

pods_ready() { # pods_ready COUNT SELECTOR
  local states
  states=$("$kubectl" get pods -l "$2" -o 'jsonpath={range .items[*]}{.metadata.deletionTimestamp}{"/"}{.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}') || return 1
  [ "$(grep -c '^/True$' <<<"$states")" = "$1" ] || { "$kubectl" get pods -l "$2" -o wide; return 1; }
}
kubia_pods() { "$kubectl" get pods -l app=kubia -o 'jsonpath={.items[*].metadata.name}' | grep .; } # fails if there is none
hits() { # hits COUNT URL: exactly COUNT pods respond at URL, and no request fails
  local answers
  answers=$(for _ in $(seq 40); do curl -s -m 3 "$2" || echo failed; done | sort | uniq -c)
  printf '%s\n' "$answers"
  ! grep -q failed <<<"$answers" && [ "$(grep -c "You've hit" <<<"$answers")" = "$1" ]
}

in_a_pod() { "$kubectl" exec "$("$kubectl" get pods -l app=kubia -o 'jsonpath={.items[0].metadata.name}')" -- "$@"; }

write_manifests() {
  cat >"$work/policy.yaml" <<'YAML'
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: e2e
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  validations:
  - expression: object.metadata.name != 'bad'
    message: no map may be called bad
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: e2e
spec: {policyName: e2e, validationActions: [Deny]}
YAML
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: e2e\ndata:\n  key: value\n' >"$work/configmap.yaml"
  sed 's/replicas: 3/replica: 3/' >"$work/unknown.yaml" <<'YAML'
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: unknown
spec:
  replicas: 3
  selector:
    matchLabels:
      app: unknown
  template:
    metadata:
      labels:
        app: unknown
    spec:
      containers:
      - name: unknown
        image: kontiki/kubia
YAML
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: [broken\n' >"$work/broken.yaml"
}
