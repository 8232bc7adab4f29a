# exec, cp, attach, port-forward and the API server proxy.

exec_output() { # stdout, stderr and the exit code
  local out code
  out=$("$kubectl" exec "$1" -- sh -c 'echo to-out; echo to-err >&2; exit 3' 2>"$work/errors")
  code=$?
  printf '%s\n' "$out" && cat "$work/errors"
  [ "$out" = to-out ] && grep -q '^to-err$' "$work/errors" && [ $code = 3 ]
}
# Sends 32 MB through stdin and reads it back. The shell prints a checksum at the end, because containerd closes the
# input of a command whose output is closed.
exec_large_stream() {
  local sum
  head -c 32M /dev/urandom >"$work/much"
  sum=$(sha256sum <"$work/much")
  says "$sum" "$kubectl" exec -i "$1" -- sh -c 'cat >/tmp/much; sha256sum </tmp/much' <"$work/much" &&
    "$kubectl" exec "$1" -- cat /tmp/much | cmp - "$work/much" &&
    "$kubectl" exec "$1" -- rm /tmp/much
}
copies() { # copies a directory to the pod and back
  mkdir -p "$work/tree/deep" && head -c 2M /dev/urandom >"$work/tree/deep/file" && echo hello >"$work/tree/hello" || return 1
  "$kubectl" cp "$work/tree" "$1:/tmp/tree" && "$kubectl" cp "$1:/tmp/tree" "$work/back" &&
    diff -r "$work/tree" "$work/back"
  local code=$?
  rm -rf "$work/tree" "$work/back"
  "$kubectl" exec "$1" -- rm -r /tmp/tree && return $code
}
attaches() { # the process reads a line, responds and exits
  "$kubectl" run listener --image=kontiki/kubia --image-pull-policy=IfNotPresent --restart=Never --stdin --attach=false \
    --command -- sh -c 'read line; echo "heard $line"; sleep 1' &&
    within 60 pods_ready 1 run=listener &&
    says '^heard hello' timeout 60 "$kubectl" attach -i listener <<<hello &&
    "$kubectl" delete pod listener --grace-period=1
}
all_hit() { # all_hit PORT POD: eight requests at once
  local request answers=()
  for request in $(seq 8); do
    curl -s -m 20 "http://127.0.0.1:$1/" >"$work/hit$request" &
    answers+=($!)
  done
  wait "${answers[@]}"
  [ "$(cat "$work"/hit? | grep -c "You've hit $2")" = 8 ] || { cat "$work"/hit?; return 1; }
}
# A port-forward and an exec session both exit when their pod is deleted.
forwards_until_pod_deletion() {
  local forward command port code
  "$kubectl" run forwarded --image=kontiki/kubia --image-pull-policy=IfNotPresent && within 60 pods_ready 1 run=forwarded || return 1
  "$kubectl" port-forward pod/forwarded :8080 >"$work/forward" 2>&1 &
  forward=$!
  "$kubectl" exec forwarded -- sleep 1000 >"$work/sleep" 2>&1 &
  command=$!
  within 20 grep -q '^Forwarding from 127' "$work/forward" &&
    port=$(sed -n 's/^Forwarding from 127.0.0.1:\([0-9]*\) .*/\1/p' "$work/forward") &&
    within 20 all_hit "$port" forwarded &&
    "$kubectl" delete pod forwarded --grace-period=1 && within 20 exited "$command" && within 20 exited "$forward"
  code=$?
  kill "$forward" "$command" 2>/dev/null
  wait "$forward" "$command" 2>/dev/null
  [ $code = 0 ] || cat "$work/forward" "$work/sleep"
  return $code
}
proxied() { # the API server forwards a request to a pod on any node
  local pod pods
  pods=$(kubia_pods) || return 1
  for pod in $pods; do
    says "You've hit $pod" "$kubectl" get --raw "/api/v1/namespaces/default/pods/$pod:8080/proxy/" || return 1
  done
}
inside_pods() { # inside_pods POD
  check 'the API server proxies requests to each pod' proxied
  check 'exec: output and exit code' exec_output "$1"
  check 'exec: 32 MB in and out' exec_large_stream "$1"
  check 'cp: a directory to the pod and back' copies "$1"
  check 'attach: the process reads input and responds' attaches
  check 'port-forward: eight concurrent requests; it and exec exit when the pod is deleted' forwards_until_pod_deletion
}
