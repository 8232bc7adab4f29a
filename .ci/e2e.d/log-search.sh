# Log search on two nodes: deleted pods, results equal to grep's, and the isolation of namespaces.

# The pod keeps running, because containerd can drop the last output of a container that exits at once.
log_writer() { # NAMESPACE POD NODE: runs a pod that writes 2000 numbered lines
  "$kontiki" ctl -n "$1" run "$2" --image kontiki/kubia --image-pull-policy IfNotPresent --restart Never \
    --overrides "{\"spec\":{\"nodeName\":\"$3\"}}" --command -- \
    sh -c "trap exit TERM; seq 2000 | sed 's/^/$2 line /'; tail -f /dev/null & wait" &&
    within 60 says "^$2 line 2000$" "$kubectl" -n "$1" logs "$2" --tail 1
}
log_lines() { seq 2000 | sed "s/^/$1 line /"; }
log_deleted_pod() {
  "$kontiki" ctl create namespace logs-a && "$kontiki" ctl create namespace logs-b &&
    within 20 "$kontiki" ctl -n logs-b get serviceaccount default &&
    log_writer logs-a earlier kn1 && log_writer logs-b other kn2 &&
    "$kontiki" ctl -n logs-a delete pod earlier &&
    "$kontiki" ctl -n logs-a logs earlier | diff - <(log_lines earlier)
}
log_equals_grep() {
  local pattern='^(earlier|other) LINE [0-9]*(07|13)$'
  "$kontiki" ctl logs -A --grep "$pattern" -i --prefix=false |
    diff - <({ log_lines earlier; log_lines other; } | grep -iE "$pattern")
}
log_reader() { "$kontiki" ctl --kubeconfig "$work/log-reader" logs "$@"; }
log_isolation() {
  local token
  timeout 60 "$kontiki" ctl delete namespace logs-a && "$kontiki" ctl create namespace logs-a &&
    within 20 "$kontiki" ctl -n logs-a get serviceaccount default &&
    "$kubectl" -n logs-a create rolebinding reader --clusterrole view --serviceaccount logs-a:default &&
    token=$("$kubectl" -n logs-a create token default) &&
    cp "$data/admin.kubeconfig" "$work/log-reader" &&
    "$kubectl" --kubeconfig "$work/log-reader" config set-credentials reader --token "$token" &&
    "$kubectl" --kubeconfig "$work/log-reader" config set-context --current --user reader &&
    log_writer logs-a later kn1 &&
    log_reader -A --prefix=false | diff - <(log_lines later) &&
    fails 'not found' log_reader -n logs-a earlier &&
    fails 'forbidden' log_reader -n logs-b --search &&
    fails 'forbidden' log_reader -n logs-a --purge --all --yes
}
log_purge() {
  says '^\[logs-a/pod/earlier/earlier\] earlier line 2000$' "$kontiki" ctl logs -A earlier &&
    says '^purged [1-9]' "$kontiki" ctl logs -A earlier --purge --yes &&
    "$kontiki" ctl logs -A earlier | diff - /dev/null &&
    "$kubectl" delete namespace logs-a logs-b --wait=false
}
log_search() {
  check 'ctl logs: a deleted pod is found' log_deleted_pod
  check "ctl logs: a search of two nodes equals grep's result" log_equals_grep
  check 'ctl logs: a user sees neither another namespace nor an earlier one with the same name' log_isolation
  check 'ctl logs: a purge removes the logs of a deleted pod' log_purge
}
