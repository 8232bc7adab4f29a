# Loading images, registry settings and containerd drop-ins, on the running two-node cluster in "$data".
# The registries listen on 10.200.0.1. Every setting is undone at the end.

images_plain=10.200.0.1:5000 images_private=10.200.0.1:5443 images_login='tester:pa"ss\w0rd'

images_cli() { "$kontiki" "$@" --data-dir "$data"; }
images_ctr() { ctr -a "$data/nodes/$1/containerd.sock" -n k8s.io "${@:2}"; }
images_pod() { # images_pod NAME IMAGE [NODE [MORE-SPEC]]: always pulls, unless the image was loaded
  "$kubectl" run "$1" --image="$2" --image-pull-policy=Always --labels="run=$1,suite=images" \
    --overrides="{\"spec\":{\"nodeName\":\"${3:-kn2}\",\"terminationGracePeriodSeconds\":0${4:-}}}"
}
images_event() { within 30 says "$2" "$kubectl" get events --field-selector "involvedObject.name=$1"; }
images_pulls() { images_pod "$@" && images_event "$1" 'Successfully pulled'; }
images_pull_fails() { images_pod "$1" "$2" && images_event "$1" "$3" && "$kubectl" delete pod "$1" --wait=false; }
images_push() { # images_push NAME FLAG...: the sample image
  images_ctr kn1 images tag --force docker.io/kontiki/kubia:latest "$1" &&
    images_ctr kn1 images push "${@:2}" "$1" >/dev/null && images_ctr kn1 images rm "$1"
}

images_start_registries() { # both serve the same storage
  local name
  for name in right wrong; do
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj "/CN=$name" \
      -addext subjectAltName=IP:10.200.0.1 -keyout "$images/$name.key" -out "$images/$name.crt" 2>/dev/null
  done
  echo 'tester:$2y$04$kontikikontikikontiki.nBK2Ev9FWF6HzWhSne6YlHifXJXMDhe' >"$images/htpasswd"
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\n' "$images/storage" | tee "$images/plain.yaml" >"$images/private.yaml"
  echo "http: {addr: '$images_plain'}" >>"$images/plain.yaml"
  cat >>"$images/private.yaml" <<YAML
http: {addr: '$images_private', tls: {certificate: $images/right.crt, key: $images/right.key}}
auth: {htpasswd: {realm: test, path: $images/htpasswd}}
YAML
  for name in plain private; do
    docker-registry serve "$images/$name.yaml" >"$images/$name.log" 2>&1 &
    images_servers+=($!)
  done
}
images_fill_registries() {
  within 20 curl -sf --noproxy '*' "http://$images_plain/v2/" &&
    within 20 curl -sk --noproxy '*' "https://$images_private/v2/" &&
    no_proxy='*' NO_PROXY='*' images_push "$images_plain/library/mirrored:1" --plain-http
}

images_mirror() {
  fails 'loopback.*10.200.0.1' images_cli registry set --registry-mirror http://localhost:5000 &&
    images_cli registry set --registry-mirror "http://$images_plain" --insecure-registry "$images_plain" \
      --registry-ca "$images_private=$images/wrong.crt" &&
    images_pod by-insecure "$images_plain/library/mirrored:1" kn1 &&
    images_pulls by-mirror mirrored:1 && images_event by-insecure 'Successfully pulled'
}
images_private_ca() {
  images_pull_fails wrong-ca "$images_private/library/mirrored:1" 'x509: certificate signed by unknown authority' &&
    says 'CN=right' images_cli registry set --registry-ca "$images_private=$images/right.crt" &&
    images_pull_fails no-login "$images_private/library/mirrored:1" '401 Unauthorized|no basic auth credentials'
}
# The plain registry is the proxy too: it serves requests with a full URL. No resolver knows the image's host.
images_credentials_and_proxy() {
  local shown
  shown=$(HTTP_PROXY="http://user:proxy-secret@$images_plain" HTTPS_PROXY="http://$images_plain" NO_PROXY='' no_proxy='' \
    images_cli registry set --proxy --insecure-registry http://behind-proxy.invalid \
    --registry-credentials "$images_private=-" <<<"$images_login") &&
    images_pod by-proxy behind-proxy.invalid/library/mirrored:1 kn1 &&
    images_pulls by-login "$images_private/library/mirrored:1" && images_event by-proxy 'Successfully pulled' &&
    says "credentials +$images_private" echo "$shown" &&
    lacks 'w0rd|proxy-secret' cat - "$data"/log/* "$data/run/state.json" <<<"$shown"
}
images_settings_removed() {
  says '^No registry settings' images_cli registry remove --proxy --registry-mirror "http://$images_plain" \
    --insecure-registry "$images_plain" --insecure-registry behind-proxy.invalid \
    --registry-ca "$images_private" --registry-credentials "$images_private" &&
    lacks . find "$data"/nodes/kn?/certs.d -mindepth 1
}

images_archive() { # images_archive FILE TEXT [ARCHITECTURE [FILTER]]: local/app:latest, as `docker save` writes it
  local dir=$images/build
  rm -rf "$dir" && mkdir -p "$dir/root" && cp /bin/busybox "$dir/root" && echo "$2" >"$dir/root/text" &&
    tar -C "$dir/root" -cf "$dir/plain.tar" . && ${4:-cat} <"$dir/plain.tar" >"$dir/layer.tar" || return 1
  printf '{"architecture":"%s","os":"linux","config":{"Cmd":["/busybox","tail","-f","/text"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "${3:-$(dpkg --print-architecture)}" "$(sha256sum <"$dir/plain.tar" | cut -d ' ' -f 1)" >"$dir/config.json"
  echo '[{"Config":"config.json","RepoTags":["local/app:latest"],"Layers":["layer.tar"]}]' >"$dir/manifest.json"
  tar -C "$dir" -cf "$images/$1" config.json layer.tar manifest.json
}
images_other_content() { sed s/third/other/ | gzip; }
images_state() { images_cli image ls && images_ctr kn1 content ls -q && images_ctr kn1 snapshots ls && images_ctr kn1 leases ls; }
images_loads() { # the second version replaces the first, which is not left behind
  images_archive first.tar first && images_archive second.tar second &&
    says '^Loaded docker.io/local/app:latest' images_cli image load "$images/first.tar" &&
    gzip <"$images/second.tar" | images_cli image load - &&
    images_pod loaded local/app && within 30 says '^second' "$kubectl" logs loaded &&
    lacks '<none>' images_cli image ls && says '^docker.io/local/app:latest .* loaded +kn1,kn2$' images_cli image ls
}
images_bad_archives() { # the last one passes every check, and fails while containerd unpacks it
  local before
  before=$(images_state) && head -c 100000 "$images/first.tar" >"$images/short.tar" &&
    images_archive foreign.tar third s390x && images_archive lying.tar third '' images_other_content &&
    fails 'short.tar: the archive is truncated' images_cli image load "$images/short.tar" &&
    fails 'the image is for linux/s390x' images_cli image load "$images/foreign.tar" &&
    fails 'pause:1 is reserved' images_cli image load "$images/first.tar" --name kontiki.invalid/pause:1 &&
    fails 'ARCHIVE must not be empty' images_cli image load "$images/first.tar" '' &&
    fails 'containerd on kn1: .*wrong diff id' images_cli image load "$images/lying.tar" &&
    diff <(echo "$before") <(images_state)
}
images_removes() {
  fails 'in use by pod default/loaded' images_cli image rm local/app &&
    fails "' ' is not a valid image name" images_cli image rm --force local/app ' ' &&
    says 'Removed local/app from kn1, kn2' images_cli image rm --force local/app local/app:latest &&
    lacks 'local/app|<none>' images_cli image ls
}
images_load_over_pulled() { # the same image was pulled under this name; now no registry is configured
  images_cli image load "$data/images/kubia.tar" --name mirrored:1 &&
    images_pod over-pulled mirrored:1 && images_event over-pulled 'already present' &&
    images_cli image rm mirrored:1 "$images_plain/library/mirrored:1" "$images_private/library/mirrored:1" \
      behind-proxy.invalid/library/mirrored:1
}

images_drop_in() { # images_drop_in FILE TABLE LINE, for kn2
  mkdir -p "$data/node-settings/kn2/containerd.conf.d" &&
    printf '[plugins."io.containerd.grpc.v1.cri".%s]\n%s\n' "$2" "$3" >"$data/node-settings/kn2/containerd.conf.d/$1"
}
images_other_runtime() {
  images_drop_in other.toml containerd.runtimes.other "runtime_type = 'io.containerd.runc.v2'
options = {Root = '$data/nodes/kn2/containerd/runc'}" &&
    "$kubectl" create -f - <<<'{"apiVersion":"node.k8s.io/v1","kind":"RuntimeClass","metadata":{"name":"other"},"handler":"other"}' &&
    within 30 says 'runtimes.other' cat "$data/nodes/kn2/containerd.toml" &&
    images_pod other-runtime kontiki/kubia kn2 ',"runtimeClassName":"other"' && within 60 pods_ready 1 run=other-runtime &&
    says '^true 0$' "$kubectl" get pod loaded -o 'jsonpath={.status.containerStatuses[0].ready} {.status.containerStatuses[0].restartCount}' &&
    says '^second' "$kubectl" exec loaded -- /busybox cat /text &&
    "$kubectl" delete pod other-runtime
}
images_broken_drop_in() {
  cp "$data/nodes/kn2/containerd.toml" "$images/before.toml" &&
    images_drop_in broken.toml containerd 'default_runtime_name = "absent"' &&
    within 30 says 'warning: .*broken.toml.*absent' images_cli registry show &&
    cmp "$data/nodes/kn2/containerd.toml" "$images/before.toml"
}
images_pause_returns() {
  images_ctr kn1 images rm kontiki.invalid/pause:1 docker.io/kontiki/pause:1 &&
    within 30 says 'kontiki.invalid/pause:1' images_ctr kn1 images ls -q &&
    images_pod after-prune kontiki/kubia kn1 && within 60 pods_ready 1 run=after-prune
}

images_and_registries() {
  local images=$work/images images_servers=()
  mkdir -p "$images"
  images_start_registries
  check "an archive is loaded into both nodes, and runs without a pull" images_loads
  check 'bad archives are rejected, and leave nothing behind' images_bad_archives
  check "a containerd drop-in adds a runtime, and containers keep running" images_other_runtime
  check "a broken drop-in is reported, and changes nothing" images_broken_drop_in
  rm -rf "$data/node-settings/kn2/containerd.conf.d"
  "$kubectl" delete runtimeclass other >/dev/null
  check "the pause image is imported again after its removal" images_pause_returns
  check "two registries run on the host" images_fill_registries
  check "images come from a mirror and an insecure registry" images_mirror
  check "a private CA is trusted, and a wrong one is reported" images_private_ca
  check "pulls use credentials and a proxy, and no password is shown" images_credentials_and_proxy
  check "registry settings are removed" images_settings_removed
  check "a loaded image replaces a pulled one" images_load_over_pulled
  check "an image is removed" images_removes
  "$kubectl" delete pods -l suite=images --wait=false >/dev/null
  kill "${images_servers[@]}"
  wait "${images_servers[@]}" 2>/dev/null
  rm -rf "$images"
}
