# A real Prometheus scrapes a cluster with the output of 'kontiki monitoring config', and staged faults raise alerts.
# RULES='FILE...' names rule files of kubernetes-mixin. Its alerts are checked only if RULES is set.

prometheus_address=127.0.0.1:19090

part_monitoring() {
  prometheus_dir=$work/prometheus
  mkdir -p "$prometheus_dir"
  check "Kontiki's alert rules pass their unit tests" alert_rules_pass_tests
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --members 3 --data-dir "$data"
  check 'a healthy workload runs' monitored_workload
  check 'kontiki monitoring config prints a valid configuration' configure_prometheus
  prometheus --config.file="$prometheus_dir/prometheus.yml" --storage.tsdb.path="$prometheus_dir/data" \
    --web.listen-address=$prometheus_address >"$data/log/prometheus.log" 2>&1 &
  prometheus_pid=$!
  check 'all targets are up' within 120 targets_are_up
  check "every endpoint passes 'promtool check metrics'" endpoints_pass_lint
  check 'the series that the standard rules join are present' within 30 key_series_are_present
  check 'a PVC without a copy starts KontikiVolumeNotBackedUp until it is labeled' volume_alert
  check 'no alert is pending or firing on a healthy cluster' no_alerts_when_healthy
  [ -z "${RULES:-}" ] || check 'the workload faults are staged' stage_workload_faults
  check 'a failed backup raises KontikiBackupFailed until one succeeds' backup_alert
  check 'a failed snapshot raises KontikiSnapshotFailed until one succeeds' snapshot_alert
  check 'the status of backups raises KontikiBackupDamaged and KontikiBackupSuspended' backup_status_alerts
  check 'a backup schedule sets the time for KontikiBackupOverdue' backup_schedule_metric
  check 'a certificate with 5 days left raises KontikiCertificateExpiresSoon' certificate_alert
  check 'invalid log export settings raise KontikiLogExportFailing' log_export_alert
  check "every metric in Kontiki's rules has had a series" rule_metrics_are_present
  if [ -n "${RULES:-}" ]; then standard_alerts; else echo "skip  the alerts of kubernetes-mixin: RULES is not set"; fi
  check 'all rules evaluate without an error' no_series 'prometheus_rule_evaluation_failures_total > 0'
  stop_prometheus
  stop_cluster
}

standard_alerts() {
  check 'a container that exits raises KubePodCrashLooping' fires KubePodCrashLooping 'pod="crashing"'
  check 'a failing readiness probe raises KubePodNotReady' fires KubePodNotReady 'pod="unready"'
  check 'a Job that fails raises KubeJobFailed' fires KubeJobFailed 'job_name="failing"'
  check 'a used quota raises KubeQuotaFullyUsed' fires KubeQuotaFullyUsed 'resource="configmaps"'
  check 'rejected pods raise KubeDeploymentReplicasMismatch' fires KubeDeploymentReplicasMismatch 'deployment="rejected"'
  check 'the healthy workload has no alert' no_series 'ALERTS{namespace="default"}'
  check 'a failing webhook raises KubeAPIErrorBudgetBurn' error_budget_alert
  check 'killed kubelets raise KubeNodeNotReady and KubeletDown' node_alerts
  check 'these two alerts resolve when the kubelets are back' within 120 no_series 'ALERTS{alertname=~"KubeNodeNotReady|KubeletDown"}'
}

stop_prometheus() {
  [ -z "${prometheus_pid:-}" ] || { kill "$prometheus_pid" && wait "$prometheus_pid"; }
  prometheus_pid=
}

promql() { promtool query instant "http://$prometheus_address" "$1"; }
has_series() { says ' => ' promql "$1" || { echo "query: $1"; return 1; }; }
no_series() {
  local found
  found=$(promql "$1") || return 1
  [ -z "$found" ] || { printf '%s\n' "$found"; return 1; }
}
firing() { has_series "ALERTS{alertname=\"$1\",alertstate=\"firing\",${2:-}}"; } # firing ALERT [MATCHERS]
fires() { within 150 firing "$@"; }

alert_rules_pass_tests() {
  "$kontiki" monitoring rules >"$prometheus_dir/kontiki-rules.yaml" &&
    cp "$root/.ci/e2e.d/monitoring-rules-test.yaml" "$prometheus_dir" &&
    promtool test rules "$prometheus_dir/monitoring-rules-test.yaml"
}

monitored_workload() {
  "$kubectl" apply -l stage=healthy -f "$root/.ci/e2e.d/monitoring.yaml" && within 120 pods_ready 2 app=shop &&
    within 60 pods_ready 1 app=ledger && within 60 pods_ready 2 app=agent && "$kubectl" wait --for=condition=Complete --timeout=90s job/lookup
}

configure_prometheus() { # shortens the intervals and the rules' "for" durations; the expressions are unchanged
  local file files
  read -ra files <<<"${RULES:-}"
  for file in "$prometheus_dir/kontiki-rules.yaml" "${files[@]}"; do
    sed -E 's/^( *"?for"?:) .*/\1 10s/' "$file" >"$prometheus_dir/short-${file##*/}" || return 1
  done
  {
    "$kontiki" monitoring config --credentials-dir "$prometheus_dir" | sed 's/scrape_interval: .*/scrape_interval: 10s/' &&
      echo "- {job_name: prometheus, static_configs: [{targets: ['$prometheus_address']}]}" &&
      echo 'global: {evaluation_interval: 5s, scrape_interval: 10s}' && echo 'rule_files: [short-*]'
  } >"$prometheus_dir/prometheus.yml" && promtool check config --lint=none "$prometheus_dir/prometheus.yml"
}

targets_are_up() {
  local job
  for job in apiserver etcd kube-scheduler kube-controller-manager kube-state-metrics; do has_series "up{job=\"$job\"}" || return 1; done
  for job in kubelet kube-proxy kube-dns; do has_series "count(count by (instance) (up{job=\"$job\"})) == 2" || return 1; done
  no_series 'up == 0' && has_series 'count(up{job!="prometheus"}) == '"$(target_urls | wc -l)"
}

target_urls() {
  curl -sSf -m 10 "http://$prometheus_address/api/v1/targets?scrapePool=kontiki" |
    python3 -c 'import json, sys; [print(target["scrapeUrl"]) for target in json.load(sys.stdin)["data"]["activeTargets"]]'
}

endpoints_pass_lint() {
  local urls url page=$prometheus_dir/page status=0
  urls=$(target_urls) && [ -n "$urls" ] || return 1
  for url in $urls; do
    curl -sSf -m 30 --compressed --cacert "$prometheus_dir/ca.crt" -H "Authorization: Bearer $(<"$prometheus_dir/token")" -o "$page" "$url" || return 1
    # promtool prints each finding as "NAME PROBLEM", and nothing else.
    promtool check metrics <"$page" 2>&1 | awk -v url="$url" '
      NR == FNR { if (!/^#/) upstream[$1]; next }
      !($1 in upstream) { print $0 " in " url; found = 1 }
      END { exit found }' "$root/.ci/e2e.d/monitoring-lint-exceptions" -
    [ "${PIPESTATUS[1]}" = 0 ] || status=1
  done
  return $status
}

key_series_are_present() {
  local query
  for query in \
    'count(kube_node_info * on (node) kubelet_node_name) == 2' \
    'kube_deployment_status_replicas_available{deployment="shop"} == 2' \
    'kube_replicaset_owner{owner_name="shop"}' \
    'count(container_memory_working_set_bytes{metrics_path="/metrics/cadvisor",container="shop"} / on (namespace, pod, container) kube_pod_container_resource_limits{resource="memory"}) == 2' \
    'apiserver_request_sli_duration_seconds_bucket{job="apiserver",le="1"}' \
    'workqueue_adds_total{job="kube-controller-manager"} > 0' \
    'scheduler_scheduling_attempt_duration_seconds_count{job="kube-scheduler"} > 0' \
    'kubelet_pod_worker_duration_seconds_count{job="kubelet"} > 0' \
    'kubeproxy_sync_proxy_rules_duration_seconds_count{job="kube-proxy"} > 0' \
    'coredns_dns_requests_total{job="kube-dns"} > 0' \
    'kubelet_volume_stats_inodes_used{persistentvolumeclaim="data-ledger-0"}' \
    'count(etcd_server_has_leader == 1) == 3' \
    'kontiki_datastore_alarm_active{job="etcd"} == 0' \
    'kontiki_certificate_end_timestamp_seconds > time()'; do
    has_series "$query" || return 1
  done
}

volume_alert() {
  local alert='ALERTS{alertname="KontikiVolumeNotBackedUp"}'
  within 60 has_series "$alert" && "$kubectl" label pvc --all --all-namespaces velero.io/exclude-from-backup=true &&
    within 120 no_series "last_over_time(${alert}[30s])"
}

no_alerts_when_healthy() { # until the first scrape, the "down" alerts are pending
  within 120 has_series 'min(count_over_time(up[1h])) >= 6' && no_series 'last_over_time(ALERTS[30s])' &&
    no_series 'min_over_time(up[30s]) == 0'
}

stage_workload_faults() { "$kubectl" apply -l stage=faults -f "$root/.ci/e2e.d/monitoring.yaml"; }

backup_alert() {
  local backup=("$kontiki" backup create --data-dir "$data" --passphrase-file "$work/phrase")
  echo 'correct horse battery staple' >"$work/phrase"
  fails 'does not exist' "${backup[@]}" "$work/missing/backup" && fires KontikiBackupFailed &&
    "${backup[@]}" "$prometheus_dir/backup" && within 60 no_series 'ALERTS{alertname=~"KontikiBackup.*"}' &&
    has_series 'kontiki_backup_last_success_timestamp_seconds > kontiki_backup_last_failure_timestamp_seconds'
}

snapshot_alert() { # a file takes the place of the snapshots' directory
  local snapshot=("$kontiki" backup create --snapshot --data-dir "$data") directory=$data/backups/snapshots
  rm -rf "$directory" && install -D /dev/null "$directory" && fails snapshots "${snapshot[@]}" && fires KontikiSnapshotFailed &&
    rm "$directory" && "${snapshot[@]}" && within 60 no_series 'ALERTS{alertname="KontikiSnapshotFailed"}'
}

backup_status_alerts() { # writes what a failed check and a restore write
  local patch=("$kubectl" patch configmap -n kube-system kontiki-backups --patch)
  "${patch[@]}" '{"data": {"check-error": "a pack is missing", "suspended": "1234"}}' &&
    fires KontikiBackupDamaged && fires KontikiBackupSuspended &&
    "${patch[@]}" '{"data": {"check-error": null, "suspended": null}}' && within 60 no_series 'ALERTS{alertname=~"KontikiBackup.*"}'
}

backup_schedule_metric() {
  mkdir "$work/destination" &&
    "$kontiki" backup configure "$work/destination" --schedule '@every 6h' --data-dir "$data" --passphrase-file "$work/phrase" &&
    within 60 has_series 'kontiki_backup_overdue_at_timestamp_seconds > time()'
}

certificate_alert() {
  "$kontiki" pki renew store-client/kv --life 5d --dir "$data/pki" &&
    fires KontikiCertificateExpiresSoon 'set="store-client",name="kv",severity="critical"'
}

log_export_alert() {
  "$kubectl" create secret generic -n kube-system kontiki-log-export --from-literal=protocol=unknown &&
    fires KontikiLogExportFailing 'instance="kn1"'
}

rule_metrics_are_present() { # the unit tests of the rules would not notice a wrong name
  local name
  grep -oE 'kontiki_[a-z_]+' "$prometheus_dir/kontiki-rules.yaml" | sort -u |
    while read -r name; do has_series "last_over_time(${name}[1h])" || exit 1; done
}

error_budget_alert() {
  no_series 'ALERTS{alertname="KubeAPIErrorBudgetBurn",severity="critical"}' &&
    "$kubectl" apply -l stage=webhook -f "$root/.ci/e2e.d/monitoring.yaml" && within 150 failed_writes_raise_alert
}
failed_writes_raise_alert() {
  local pki=$data/pki/apiserver
  says '"code": ?500' curl -sS -m 30 --cacert "$pki/ca.crt" --cert "$pki/admin.crt" --key "$pki/admin.key" -H 'Content-Type: application/json' \
    -d '{"metadata":{"generateName":"t"},"template":{"spec":{"containers":[{"name":"c","image":"i"}]}}}' \
    'https://127.0.0.1:6443/api/v1/namespaces/faults/podtemplates?dryRun=All&fieldManager=m[1-20]' &&
    firing KubeAPIErrorBudgetBurn 'severity="critical",long="1h"'
}

node_alerts() { # the supervisor is paused, so that it does not restart the kubelets
  local supervisor kubelets status
  supervisor=$(pid_of supervisor)
  kubelets=("$(pid_of kn1/kubelet)" "$(pid_of kn2/kubelet)")
  kill -STOP "$supervisor" || return 1
  kill -9 "${kubelets[@]}" && fires KubeletDown && fires KubeNodeNotReady 'node="kn2"'
  status=$?
  kill -CONT "$supervisor" && return $status
}
