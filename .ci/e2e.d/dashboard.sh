# The dashboard's browser tests.

part_dashboard() {
  start_cluster
  check 'workloads with faults are created' "$kubectl" apply -f "$root/.ci/e2e.d/dashboard.yaml"
  check 'the dashboard passes its browser tests' browser_tests
  check 'the workloads with faults are deleted' "$kubectl" delete namespace shop --timeout=180s
  stop_cluster
}

browser_tests() { # one of them kills the API server
  local log=$root/target/e2e/browser-tests.log
  mkdir -p "${log%/*}"
  timeout 180 "$kubectl" --namespace shop rollout status deployment/storefront || return 1
  # npm needs the user's own settings and cache, which are not in the temporary home directory.
  HOME=$(getent passwd "$(id -u)" | cut -d : -f 6) KUBECONFIG=$data/admin.kubeconfig KUBECTL=$kubectl \
    API_SERVER_PID=$(pid_of apiserver) "$root/orchestrator/dashboard/scripts/npm" test --max-failures=5 >"$log" 2>&1 && ! grep -E '^ +[0-9]+ skipped' "$log" && return
  tail -n 12 "$log" | cut -c 1-200
  echo "full output: $log"
  return 1
}
