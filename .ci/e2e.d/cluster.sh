# Parts that each start a cluster with two nodes, three datastore members and a gateway.

start_cluster() {
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --members 3 --gateway --data-dir "$data"
  check 'every node is ready' within 30 "$kubectl" wait --for=condition=Ready node/kn1 node/kn2
}
stop_cluster() { check 'kontiki down' "$kontiki" down --yes --grace-period 0 --data-dir "$data"; }

restarted() { # restarted COMPONENT OLD-PID: ignores the health of other components
  { "$kontiki" status --data-dir "$data" || true; } | awk -v name="$1" -v old="$2" '$1 == name && $2 == "running" && $3 != old { found = 1 } END { exit !found }'
}
survives() { # survives COMPONENT: kills it, and waits until it runs again
  local pid
  pid=$("$kontiki" status --data-dir "$data" | awk -v name="$1" '$1 == name { print $3 }')
  [ -n "$pid" ] || { echo "no such component: $1"; return 1; }
  kill -9 "$pid"
  within 120 restarted "$1" "$pid"
}
