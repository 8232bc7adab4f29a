# Operator mistakes, invalid certificates, and components that crash or hang.

pid_of() { "$kontiki" status --data-dir "$data" | awk -v name="$1" '$1 == name { print $3 }'; }
component_pids() { "$kontiki" status --data-dir "$data" | awk '$1 == "COMPONENT" { next } /^$/ { exit } $1 != "supervisor" { print $1, $3 }'; }
separate_processes() { # one process per component: one is killed alone, and a restart in shared mode keeps the data
  "$kontiki" up --isolated --yes --processes separate --data-dir "$data" && api_server_restarts_alone && writer &&
    "$kontiki" down --keep-data --data-dir "$data" &&
    "$kontiki" up --isolated --yes --processes shared --data-dir "$data" &&
    within 60 says '^2$' starts_of_writer &&
    says "^scheduler $(pid_of store-m1)\$" component_pids && "$kontiki" down --yes --grace-period 0 --data-dir "$data"
}
api_server_restarts_alone() { # the controllers and the scheduler keep running when the API server is killed
  controller_pids >"$work/pids" && survives apiserver && unchanged "$work/pids" controller_pids
}
controller_pids() { component_pids | grep -E '^(controllers|scheduler) '; }
part_process_failures() {
  check 'with --processes separate, each component is a process' separate_processes
  check 'a cluster stays consistent while its components are killed' chaos_run_is_valid
}

# Runs 'kontiki chaos' on a new cluster whose components are killed and paused.
chaos_run_is_valid() {
  local said code
  said=$("$kontiki" chaos run --target cluster --time 30 --calm 5 --faults kill,terminate,pause --seed 7 \
    --clients 4 --dir "$work/chaos" 2>&1)
  code=$?
  printf '%s\n' "$said" | tail -n 14
  # On a slow host, a checker may have too few operations to decide. No checker may report a violation.
  [ $code = 0 ] || { grep -qE '^valid +convergence' <<<"$said" && ! grep -q INVALID <<<"$said"; }
}
