# Test machines: hosts of the script namespace-host, which are connected to a switch that has no route out.

new_switch() {
  unshare --net sh -c 'ip link add br0 type bridge && ip link set br0 up && exec sleep infinity' &
  switch=$!
  within 10 nsenter --net --target $switch ip link show br0 >/dev/null
}

new_machine() { # new_machine NAME ADDRESS
  mkdir -p "$work/$1"
  rm -f "$work/$1.pid"
  "$resources/namespace-host" boot "$1" "$work/$1" '' sleep infinity >"$work/$1.log" 2>&1 &
  echo $! >"$work/$1.parent"
  within 10 test -s "$work/$1.pid" || { cat "$work/$1.log"; return 1; }
  connect_machine "$1" "$2"
}
connect_machine() { # connect_machine NAME ADDRESS
  nsenter --net --target $switch ip link add "$1" type veth peer name eth0 netns "$(cat "$work/$1.pid")"
  nsenter --net --target $switch ip link set "$1" master br0 up
  in_machine "$1" bash -c "ip addr add $2/24 dev eth0 && ip link set eth0 up && ip route add default via ${2%.*}.254"
}

in_machine() { "$resources/namespace-host" exec "$(cat "$work/$1.pid")" env -u SUDO_USER HOME=/root "${@:2}"; } # in_machine NAME COMMAND...
kubectl_on_alpha() { in_machine alpha "$kubectl" --kubeconfig /var/lib/kontiki/admin.kubeconfig "$@"; }

machine_state() { in_machine "$1" env DATA_DIR=/var/lib/kontiki "$resources/host-state"; }
machine_is_clean() { unchanged "$work/$1.before" machine_state "$1"; }

stop_machine() { # killing PID 1 kills every process of the machine
  [ ! -s "$work/$1.pid" ] || kill -9 "$(cat "$work/$1.pid")" 2>/dev/null
  [ ! -s "$work/$1.parent" ] || within 30 exited "$(cat "$work/$1.parent")" # it removes the cgroups
}

stop_machines() {
  local parent
  for parent in "$work"/*.parent; do stop_machine "$(basename "$parent" .parent)"; done
  rm -rf "$work"/*.parent "$work"/*.pid
  kill "$switch" 2>/dev/null
  wait "$switch" 2>/dev/null
  switch=
}
