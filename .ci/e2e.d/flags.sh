# Component flags are changed on the running cluster, to enable an audit log and OIDC login.

component_flags() {
  local issuer=https://127.0.0.1:8444 files=$work/oidc provider
  mkdir -p "$files/.well-known"
  identity_provider
  (cd "$files" && exec openssl s_server -quiet -WWW -accept 127.0.0.1:8444 -cert tls.crt -key tls.key) </dev/null >/dev/null 2>&1 &
  provider=$!
  printf 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- {level: Metadata, users: [user@example.org]}\n' >"$files/audit.yaml"
  # Pods of earlier checks may still be stopping, which changes the list of host resources.
  check 'an unknown API server flag is rejected' within 30 fails_cleanly 'there is no flag --audit-path' \
    "$kontiki" up --isolated --data-dir "$data" --apiserver-arg audit-path=audit.log
  check 'the API server gets flags for an audit log and OIDC' says 'is running with the new settings' \
    "$kontiki" up --isolated --data-dir "$data" --apiserver-arg "audit-policy-file=$files/audit.yaml" \
    --apiserver-arg "audit-log-path=$files/audit.log" --apiserver-arg oidc-issuer-url=$issuer \
    --apiserver-arg oidc-client-id=kontiki --apiserver-arg oidc-username-claim=email --apiserver-arg "oidc-ca-file=$files/tls.crt"
  check 'a user logs in with an ID token' within 30 says 'Username +user@example.org' with_id_token kontiki auth whoami
  check 'a token for another client is rejected' fails 'logged in|Unauthorized|credentials' with_id_token other auth whoami
  check 'the user has no permissions yet' fails 'User "user@example.org" cannot list' with_id_token kontiki get secrets
  check 'the audit log records that request' within 10 grep -qE '"resource":"secrets".*"code":403' "$files/audit.log"
  kill "$provider"
  wait "$provider" 2>/dev/null
}

base64url() { base64 -w 0 | tr '+/' '-_' | tr -d =; }
identity_provider() {
  local modulus
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=issuer -addext subjectAltName=IP:127.0.0.1 -days 1 \
    -keyout "$files/tls.key" -out "$files/tls.crt" 2>/dev/null
  openssl genrsa -out "$work/signing.key" 2048 2>/dev/null
  modulus=$(openssl rsa -in "$work/signing.key" -noout -modulus | cut -d = -f 2 | basenc --base16 -d | base64url)
  printf '{"issuer":"%s","jwks_uri":"%s/keys"}' "$issuer" "$issuer" >"$files/.well-known/openid-configuration"
  printf '{"keys":[{"kty":"RSA","alg":"RS256","use":"sig","kid":"1","e":"AQAB","n":"%s"}]}' "$modulus" >"$files/keys"
}
with_id_token() { # with_id_token AUDIENCE KUBECTL-ARGUMENT...
  local token
  token=$(printf '{"alg":"RS256","kid":"1"}' | base64url).$(
    printf '{"iss":"%s","aud":"%s","sub":"1","email":"user@example.org","email_verified":true,"exp":%s}' \
      "$issuer" "$1" $(($(date +%s) + 600)) | base64url)
  token+=.$(printf %s "$token" | openssl dgst -sha256 -sign "$work/signing.key" | base64url)
  "$kubectl" --kubeconfig /dev/null --server https://127.0.0.1:6443 --certificate-authority "$data/pki/apiserver/ca.crt" \
    --token "$token" "${@:2}"
}
