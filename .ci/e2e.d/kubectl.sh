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

session() { # session KUBECTL: the commands that a new user tries first
  kubectl=$1
  local version name pod port ip
  version=$("$kubectl" version --client 2>/dev/null | sed -n 's/^Client Version: //p')
  echo "== kubectl $version"
  cat >"$work/kubia-rs.yaml" <<'YAML'
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: kubia
spec:
  replicas: 3
  selector:
    matchLabels:
      app: kubia
  template:
    metadata:
      labels:
        app: kubia
    spec:
      terminationGracePeriodSeconds: 2
      containers:
      - name: kubia
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        ports:
        - containerPort: 8080
YAML
  check 'create -f a ReplicaSet' says 'replicaset.apps/kubia created' "$kubectl" create -f "$work/kubia-rs.yaml"
  check 'three pods are ready' within 120 pods_ready 3 app=kubia
  check 'get pods --show-labels' says 'app=kubia' "$kubectl" get pods --show-labels
  check 'get rs' says 'kubia +3 +3 +3' "$kubectl" get rs
  check 'get pods -o wide' says '10\.244\.[0-9]+\.[0-9]+ +kn[12]' "$kubectl" get pods -o wide
  check 'get rs -o yaml' says 'kind: ReplicaSet' "$kubectl" get rs kubia -o yaml
  check 'get pods -o json' says '"kind": "Pod"' "$kubectl" get pods -o json
  pod=$("$kubectl" get pods -l app=kubia -o 'jsonpath={.items[0].metadata.name}')
  check 'describe pod' says 'Started container|Started' "$kubectl" describe pod "$pod"
  check 'describe rs' says 'SuccessfulCreate' "$kubectl" describe rs kubia
  check 'logs' says 'Kubia server starting' "$kubectl" logs "$pod"
  inside_pods "$pod"
  check 'scale to 5' says 'scaled' "$kubectl" scale rs kubia --replicas=5
  check 'five pods are ready' within 120 pods_ready 5 app=kubia
  check 'scale to 3' says 'scaled' "$kubectl" scale rs kubia --replicas=3
  check 'three pods are left' within 120 pods_ready 3 app=kubia
  check 'expose as ClusterIP' says 'exposed' "$kubectl" expose rs kubia --port=80 --target-port=8080
  check 'expose as NodePort' says 'exposed' "$kubectl" expose rs kubia --name=kubia-nodeport --type=NodePort --port=80 --target-port=8080
  port=$("$kubectl" get service kubia-nodeport -o 'jsonpath={.spec.ports[0].nodePort}')
  ip=$("$kubectl" get service kubia -o 'jsonpath={.spec.clusterIP}')
  check 'NodePort on the first node: all three pods respond' within 20 hits 3 "http://10.200.0.11:$port/"
  check 'NodePort on the second node: all three pods respond' within 20 hits 3 "http://10.200.0.12:$port/"
  check 'the ClusterIP is reachable from the host, where the API server calls webhooks' within 20 hits 3 "http://$ip/"
  check 'a pod resolves a Service' within 30 says "You've hit" in_a_pod wget -qO- http://kubia/
  check 'a NetworkPolicy blocks traffic, and allows the selected pods' network_policy_blocks
  check 'a pod resolves the API server' says '10\.96\.0\.1$' in_a_pod nslookup kubernetes.default.svc.cluster.local
  check 'run a client pod' says 'created' "$kubectl" run client --image=kontiki/kubia --image-pull-policy=IfNotPresent --restart=Never --command -- \
    sh -c "for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24; do wget -qO- http://$ip/; done; echo done"
  check 'ClusterIP from another pod: all three pods respond' within 120 client_saw_three
  check 'delete the client pod' says 'deleted' "$kubectl" delete pod client
  check 'a deleted pod is replaced' pod_is_replaced
  check 'apply' says 'created' "$kubectl" apply -f "$work/configmap.yaml"
  check 'apply again changes nothing' says 'unchanged' "$kubectl" apply -f "$work/configmap.yaml"
  check 'an unknown field is rejected' fails 'unknown field "spec.replica"' "$kubectl" create -f "$work/unknown.yaml"
  check 'invalid YAML is rejected' fails 'error converting YAML' "$kubectl" create -f "$work/broken.yaml"
  check 'create deployment' says 'created' "$kubectl" create deployment web --image=kontiki/kubia --replicas=2
  check 'rollout status' says 'successfully rolled out' timeout 180 "$kubectl" rollout status deployment/web
  check 'rollout restart' says 'restarted' "$kubectl" rollout restart deployment/web
  check 'the new revision rolls out' says 'successfully rolled out' timeout 180 "$kubectl" rollout status deployment/web
  check 'get -w streams' watch_streams
  check 'a custom resource is served until its CRD is deleted' custom_resource
  check 'a ValidatingAdmissionPolicy rejects a matching request' admission_policy_rejects
  check 'delete everything' says 'deleted' "$kubectl" delete deployment/web rs/kubia service/kubia service/kubia-nodeport configmap/e2e
  check 'no pod is left' within 120 no_pods
}
admission_policy_rejects() {
  "$kubectl" apply -f "$work/policy.yaml" || return 1
  within 30 fails 'no map may be called bad' "$kubectl" create configmap bad --dry-run=server || return 1
  "$kubectl" create configmap good --dry-run=server && "$kubectl" delete -f "$work/policy.yaml"
}
network_policy_blocks() {
  sed 's/^  //' <<'YAML' | "$kubectl" apply -f - || return 1
  apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: shut}
  spec: {podSelector: {matchLabels: {app: kubia}}, policyTypes: [Ingress]}
YAML
  # One request in three goes to the client pod itself, which the policy does not block.
  within 20 fails 'exit code 143' in_a_pod timeout 2 wget -qO- http://kubia/ || return 1
  "$kubectl" patch networkpolicy shut --type=merge \
    -p '{"spec": {"ingress": [{"from": [{"podSelector": {"matchLabels": {"app": "kubia"}}}]}]}}' || return 1
  within 20 hits_from_a_pod && "$kubectl" delete networkpolicy shut
}
hits_from_a_pod() {
  for _ in 1 2 3 4 5 6; do says "You've hit" in_a_pod timeout 5 wget -qO- http://kubia/ || return 1; done
}
in_a_pod() { "$kubectl" exec "$("$kubectl" get pods -l app=kubia -o 'jsonpath={.items[0].metadata.name}')" -- "$@"; }
client_saw_three() {
  local answers
  answers=$("$kubectl" logs client) || return 1
  printf '%s\n' "$answers"
  grep -q '^done' <<<"$answers" && [ "$(grep "You've hit" <<<"$answers" | sort -u | wc -l)" = 3 ]
}
pod_is_replaced() {
  local victim
  victim=$("$kubectl" get pods -l app=kubia -o 'jsonpath={.items[0].metadata.name}')
  "$kubectl" delete pod "$victim" || return 1
  within 120 pods_ready 3 app=kubia || return 1
  fails NotFound "$kubectl" get pod "$victim"
}
watch_streams() {
  local out=$work/watch watcher
  "$kubectl" get configmaps -w --output-watch-events >"$out" 2>&1 &
  watcher=$!
  within 20 grep -q kube-root-ca.crt "$out" && "$kubectl" create configmap streamed --from-literal=a=b &&
    within 20 grep -qE 'ADDED +streamed' "$out" && "$kubectl" delete configmap streamed && within 20 grep -qE 'DELETED +streamed' "$out"
  local code=$?
  kill "$watcher" 2>/dev/null
  wait "$watcher" 2>/dev/null
  [ $code = 0 ] || cat "$out"
  return $code
}
custom_resource() {
  sed 's/^  //' >"$work/crd.yaml" <<'YAML'
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: rafts.example.org
  spec:
    group: example.org
    scope: Namespaced
    names: {plural: rafts, kind: Raft}
    versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {logs: {type: integer, default: 9}}}
      additionalPrinterColumns: [{name: Logs, type: integer, jsonPath: .spec.logs}]
YAML
  printf 'apiVersion: example.org/v1\nkind: Raft\nmetadata:\n  name: kon-tiki\nspec: {}\n' >"$work/raft.yaml"
  says 'created' "$kubectl" apply -f "$work/crd.yaml" &&
    within 10 "$kubectl" wait --for=condition=Established --timeout=10s crd/rafts.example.org && # fails until the CRD has conditions
    says 'created' "$kubectl" apply -f "$work/raft.yaml" &&
    says 'kon-tiki +9' "$kubectl" get rafts &&
    says 'deleted' "$kubectl" delete --timeout=30s crd/rafts.example.org &&
    fails "doesn't have a resource type|could not find the requested resource" "$kubectl" get rafts
}
no_pods() { lacks . "$kubectl" get pods -o name "$@"; }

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
