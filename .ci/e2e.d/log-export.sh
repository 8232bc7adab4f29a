# A real OpenSearch receives every line exactly once. LOG_LINES sets how many a pod writes, in five equal steps.

part_log_export() {
  local log_lines=$((${LOG_LINES:-50000} / 5 * 5)) opensearch_program opensearch_host
  local export_timeout=$((120 + log_lines / 2000))
  # The tests have their own HOME, but the download belongs in the user's cache.
  opensearch_program=$(HOME=$(getent passwd "$(id -u)" | cut -d: -f6) "$root/tests/tools/installing/conda-program" opensearch opensearch)
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 1 --data-dir "$data" \
    --kubelet-arg container-log-max-size=100Ki --kubelet-arg container-log-max-files=100
  opensearch_host=$("$kubectl" --context kontiki get node kn1 -o 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}')
  check 'OpenSearch starts' start_opensearch
  check 'a mistake in the Secret is reported in an Event' export_mistake_is_reported
  check 'the corrected Secret takes effect, and lines reach a Service' export_starts
  check 'export continues after the kubelet is killed while it sends' export_survives_kill
  check 'an outage of the receiver is reported' export_outage_is_reported
  check 'during the outage, the log is rotated and compressed, and the pod is deleted' numbered_pod_finishes
  check 'the kubelet is killed again' survives kn1/kubelet
  check 'OpenSearch starts again' start_opensearch
  check "OpenSearch receives $log_lines lines" within "$export_timeout" has_indexed "$log_lines"
  check 'export catches up, and counts no drops' within 60 export_is_idle
  check 'no line is missing, and none is there twice' every_line_once
  check 'lines are found by their metadata, and have times in nanoseconds' lines_have_metadata
  kill_opensearch
  stop_cluster
}

# Runs in the node's network namespace. OpenSearch refuses to run as root, so a user namespace gives it another ID.
start_opensearch() {
  local prefix=${opensearch_program%/bin/*} dir=$work/opensearch
  if [ ! -d "$dir" ]; then
    mkdir -p "$dir/tmp" && cp -rs "$prefix/libexec/opensearch" "$dir/home" && rm -rf "$dir"/home/{bin,config,logs} &&
      cp -r "$prefix"/libexec/opensearch/{bin,config} "$dir/home" && mkdir -p "$dir"/home/{logs,plugins} || return 1
  fi
  OPENSEARCH_JAVA_HOME=$prefix/lib/jvm OPENSEARCH_TMPDIR=$dir/tmp OPENSEARCH_JAVA_OPTS='-Xms512m -Xmx512m -XX:TieredStopAtLevel=1' \
    nsenter --net=/run/netns/kn1 unshare --user --map-user=1000 --map-group=1000 "$dir/home/bin/opensearch" \
    -Ediscovery.type=single-node -Ehttp.host="$opensearch_host" -Ecluster.routing.allocation.disk.threshold_enabled=false \
    >"$dir/output" 2>&1 </dev/null &
  echo $! >"$dir/pid"
  within "$export_timeout" opensearch_api '_cluster/health?wait_for_status=yellow&timeout=1s' || { tail "$dir/output"; return 1; }
}
kill_opensearch() { kill -9 "$(cat "$work/opensearch/pid")"; }
opensearch_api() { # opensearch_api PATH [JSON]
  nsenter --net=/run/netns/kn1 curl -sSf -m 60 --noproxy '*' "http://$opensearch_host:9200/$1" ${2:+-H 'Content-Type: application/json' -d "$2"}
}
has_indexed() { # has_indexed COUNT: at least this many lines
  local count
  count=$(opensearch_api 'kontiki-logs-*/_count?filter_path=count' | tr -dc 0-9)
  [ "${count:-0}" -ge "$1" ] || { echo "OpenSearch has ${count:-no} lines"; sleep 1; return 1; }
}

export_events() { "$kubectl" get events --field-selector "involvedObject.kind=Node,reason=$1"; }
export_metrics() { "$kubectl" get --raw /api/v1/nodes/kn1/proxy/metrics | grep '^kontiki_log_export_'; }
export_mistake_is_reported() {
  "$kubectl" -n kube-system create secret generic kontiki-log-export --from-literal=protocol=opensaerch \
    --from-literal=endpoint=http://opensearch.default.svc:9200 --from-literal=namespaces=default &&
    within 30 says 'is invalid: protocol must be' export_events LogExportFailed
}
export_starts() {
  sed 's/^    //' <<YAML | "$kubectl" create -f - && within 60 pods_ready 1 app=numbers || return 1
    apiVersion: v1
    kind: Service
    metadata: {name: opensearch}
    spec: {ports: [{port: 9200}]}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: opensearch, labels: {kubernetes.io/service-name: opensearch}}
    addressType: IPv4
    ports: [{name: '', port: 9200}]
    endpoints: [{addresses: [$opensearch_host]}]
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: numbers, labels: {app: numbers, app.kubernetes.io/name: numbers}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: writer, image: kontiki/kubia, imagePullPolicy: IfNotPresent, command: [sleep, '86400']}
YAML
  "$kubectl" -n kube-system patch secret kontiki-log-export -p '{"stringData":{"protocol":"opensearch"}}' &&
    write_numbers 1 && within "$export_timeout" has_indexed $((log_lines / 5)) && within 30 log_is_rotated &&
    within 30 says 'Sending logs to http://opensearch.default.svc:9200' export_events LogExportSending
}
write_numbers() { # write_numbers STEP: writes a fifth of the lines to the container's output
  "$kubectl" exec numbers -- sh -c "seq $((log_lines / 5 * ($1 - 1) + 1)) $((log_lines / 5 * $1)) >/proc/1/fd/1"
}
numbers_log() { find "$data/nodes/kn1" -path '*/default_numbers_*/writer/*' -type f "$@" | grep .; }
log_is_rotated() { numbers_log -name 0.log -size -101k; }

export_survives_kill() {
  local kubelet
  kubelet=$(pid_of kn1/kubelet)
  write_numbers 2 && within "$export_timeout" has_indexed $((log_lines / 5 + 1)) && kill -9 "$kubelet" &&
    within 120 restarted kn1/kubelet "$kubelet" && within "$export_timeout" has_indexed $((log_lines * 2 / 5))
}
export_outage_is_reported() {
  kill_opensearch && within 60 "$kubectl" exec numbers -- true && write_numbers 3 &&
    within 60 says '^kontiki_log_export_failing 1' export_metrics && within 30 says 'cannot reach' export_events LogExportFailed
}
numbered_pod_finishes() {
  within 30 log_is_rotated && write_numbers 4 && within 30 log_is_rotated && within 30 numbers_log -name '*.gz' &&
    write_numbers 5 && "$kubectl" delete pod numbers --timeout=60s
}
export_is_idle() {
  local metrics
  metrics=$(export_metrics) && ! grep -E '_(dropped_|truncated_|backlog_|failing).* [1-9]' <<<"$metrics"
}
indexed_numbers() {
  local page
  page=$(opensearch_api 'kontiki-logs-*/_search?scroll=2m' '{"size":10000,"sort":["_doc"],"_source":["message"]}')
  while grep -oP '"message":"\K[^"]*' <<<"$page"; do
    page=$(opensearch_api _search/scroll "{\"scroll\":\"2m\",\"$(grep -oP '"_\Kscroll_id":"[^"]*"' <<<"$page")}")
  done
}
every_line_once() { opensearch_api 'kontiki-logs-*/_refresh' && diff <(seq "$log_lines") <(indexed_numbers | sort -n); }
lines_have_metadata() {
  says "\"count\":$log_lines," opensearch_api 'kontiki-logs-*/_count' '{"query":{"bool":{"filter":[
    {"term":{"kubernetes.labels":"app.kubernetes.io/name=numbers"}}, {"term":{"kubernetes.pod.name":"numbers"}},
    {"term":{"kubernetes.namespace":"default"}}, {"term":{"kubernetes.node.name":"kn1"}}]}}}' &&
    says date_nanos opensearch_api 'kontiki-logs-*/_mapping/field/@timestamp'
}
