# An admission webhook and an aggregated API server, both in a pod behind a Service.

# The server is extension.py. It runs on the host's Python, which is mounted into the sample image.
extension_starts() {
  local trust=$work/proxy.crt name=extension.default.svc
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$name" -days 1 \
    -addext "subjectAltName=DNS:$name" -keyout "$work/extension.key" -out "$work/extension.crt" 2>/dev/null &&
    "$kubectl" -n kube-system get configmap extension-apiserver-authentication \
      -o 'jsonpath={.data.requestheader-client-ca-file}' >"$trust" &&
    "$kubectl" create secret generic extension --from-file=tls.crt="$work/extension.crt" \
      --from-file=tls.key="$work/extension.key" --from-file=proxy.crt="$trust" &&
    "$kubectl" create configmap extension --from-file=server.py="$root/.ci/e2e.d/extension.py" &&
    "$kubectl" create -f - <<'YAML' && "$kubectl" expose pod extension --port=443 --target-port=8443 && within 60 pods_ready 1 app=extension
apiVersion: v1
kind: Pod
metadata: {name: extension, labels: {app: extension}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: server
    image: kontiki/kubia
    imagePullPolicy: IfNotPresent
    command: [sh, -c, ln -s usr/lib /lib && ln -s usr/lib64 /lib64; exec /usr/bin/python3 /server/server.py]
    readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 1}
    volumeMounts:
    - {name: machine, mountPath: /usr, readOnly: true}
    - {name: server, mountPath: /server}
    - {name: certificates, mountPath: /certificates}
  volumes:
  - {name: machine, hostPath: {path: /usr}}
  - {name: server, configMap: {name: extension}}
  - {name: certificates, secret: {secretName: extension}}
YAML
}
webhook_in_a_pod() {
  "$kubectl" create -f - <<YAML || return 1
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: tea}
webhooks:
- name: tea.example.com
  clientConfig: {service: {name: extension, namespace: default, path: /review}, caBundle: $(base64 -w0 "$work/extension.crt")}
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
  admissionReviewVersions: [v1]
  sideEffects: None
YAML
  within 30 fails 'denied the request: only tea is served here' "$kubectl" create configmap coffee &&
    "$kubectl" create configmap tea && "$kubectl" delete configmap tea && "$kubectl" delete validatingwebhookconfiguration tea
}
api_group_in_a_pod() {
  "$kubectl" create -f - <<YAML || return 1
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.tea.example.com}
spec:
  group: tea.example.com
  version: v1
  groupPriorityMinimum: 1000
  versionPriority: 10
  service: {name: extension, namespace: default}
  caBundle: $(base64 -w0 "$work/extension.crt")
YAML
  "$kubectl" wait --for=condition=Available --timeout=60s apiservice/v1.tea.example.com &&
    within 20 says '^of-kubernetes-admin' "$kubectl" get cups &&
    "$kubectl" delete apiservice v1.tea.example.com
}
csr_is_issued() { # a CSR is created and approved with kubectl, and the certificate authenticates its user
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=dev/CN=eve \
    -keyout "$work/eve.key" -out "$work/eve.csr" || return 1
  cat >"$work/eve.yaml" <<YAML
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: eve}
spec:
  request: $(base64 -w0 "$work/eve.csr")
  signerName: kubernetes.io/kube-apiserver-client
  usages: [client auth]
YAML
  "$kubectl" create -f "$work/eve.yaml" && "$kubectl" certificate approve eve &&
    within 20 says 'Approved,Issued' "$kubectl" get csr eve || return 1
  "$kubectl" get csr eve -o 'jsonpath={.status.certificate}' | base64 -d >"$work/eve.crt"
  "$kubectl" delete csr eve && fails 'User "eve" cannot list resource "nodes"' kubectl_as "$work/eve.crt" "$work/eve.key"
}

extensions() {
  check 'a CSR is approved and its certificate is issued' csr_is_issued
  check 'the extension server starts in a pod' extension_starts
  check 'an admission webhook in a pod rejects a matching request' webhook_in_a_pod
  check 'an API group is served by a pod' api_group_in_a_pod
  "$kubectl" delete pod/extension service/extension secret/extension configmap/extension >/dev/null
}
