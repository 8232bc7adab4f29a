# 'kontiki doctor' on a healthy cluster, and on one whose host has problems. Runs within the part "outbound".
# The machine runs a two-node cluster with outbound access and the mirror http://registry.test:5000. The mirror is on
# the test host 10.201.0.254 and has library/nginx. The machine has its own writable /etc/resolv.conf.

doctor_finds_problems() {
  local machine=${machine:-laptop} report=$work/doctor.out resolver
  local key=/var/lib/kontiki/pki/apiserver/scheduler.key
  check 'doctor passes on a healthy cluster' doctor_exits 0
  check 'doctor has probed pods, DNS, outbound access and the mirror' doctor_reported \
    '^ok +pod-to-pod' '^ok +pod-across-nodes' '^ok +pod-to-service' '^ok +pod-to-api-server' '^ok +cluster-dns' \
    '^ok +external-dns +registry.test' '^ok +pod-to-outside' '^ok +registry +http://registry.test:5000/v2/'

  resolver=$(in_machine "$machine" cat /etc/resolv.conf)
  check 'doctor: six host problems are set up' in_machine "$machine" bash -ec "
    iptables -N DOCKER-USER && iptables -I FORWARD -j DOCKER-USER && iptables -A DOCKER-USER -i khost0 -j DROP
    nft 'table inet office { chain out { type filter hook forward priority 10; ip saddr 10.200.0.0/24 drop; }; }'
    ip route add 10.244.200.0/24 via 10.201.0.254
    nsenter --net=/run/netns/kn2 sysctl -qw net.bridge.bridge-nf-call-iptables=0
    echo 'nameserver 127.0.0.54' >/etc/resolv.conf
    chmod 644 $key"
  check 'doctor exits with 1' doctor_exits 1 --url http://10.201.0.254:5000
  check 'doctor reports a rule in DOCKER-USER' doctor_reported \
    "^FAIL +pod-to-outside .*'-A DOCKER-USER -i khost0 -j DROP' dropped" 'fix: iptables -D DOCKER-USER -i khost0 -j DROP$'
  check 'doctor reports an nftables rule' doctor_reported \
    "^FAIL +pod-to-outside .*table 'inet office'" 'fix: nft delete rule inet office out handle [0-9]+$'
  check 'doctor reports a route into the pod CIDR' doctor_reported \
    '^FAIL +routes .*10.244.200.0/24 on eth0 overlaps the pod CIDR' 'fix: ip route del 10.244.200.0/24 dev eth0$'
  check 'doctor reports that bridge filtering is off' doctor_reported \
    '^FAIL +forwarding .*bridge-nf-call-iptables is 0 on node kn2' 'fix: nsenter .*kn2 sysctl -w net.bridge.bridge-nf-call-iptables=1$'
  check 'doctor reports a name server that does not respond' doctor_reported \
    '^FAIL +name-servers .*127.0.0.54' 'fix: start the name server' '^FAIL +registry .*the name does not resolve'
  check 'doctor reports a key that all users can read' doctor_reported "^FAIL +certificates .*$key" 'fix: correct these files'

  # The commands that doctor has printed fix the first four problems.
  check 'the commands that doctor suggests succeed' in_machine "$machine" bash -ec "$(sed -En 's/^ +fix: ((iptables|nft|ip|nsenter) )/\1/p' "$report" | sort -u)"
  in_machine "$machine" bash -c "printf '%s\n' \"\$0\" >/etc/resolv.conf; chmod 600 $key" "$resolver"
  check 'a killed doctor leaves its namespace behind' doctor_is_killed
  check 'doctor passes again, with a pull through the kubelet' doctor_exits 0 --image nginx -o json
  check 'doctor reports the pull in JSON' doctor_reported '"ok": true' '"message": "kn1 pulled nginx"'
  check 'no doctor namespace stays active' says '^none$' doctor_active_namespaces
  in_machine "$machine" bash -c 'iptables -D FORWARD -j DOCKER-USER; iptables -F DOCKER-USER; iptables -X DOCKER-USER; nft delete table inet office'
}

doctor_exits() { # doctor_exits CODE FLAG...: saves the output in $report
  local code=0
  in_machine "$machine" "$kontiki" doctor "${@:2}" >"$report" 2>&1 || code=$?
  [ "$code" = "$1" ] || { grep -Ev '^(ok|skipped) ' "$report"; echo "exit code $code"; return 1; }
  [ -z "${TRANSCRIPT:-}" ] || cat "$report"
}
doctor_reported() { # doctor_reported PATTERN...
  local pattern
  for pattern; do
    grep -qE -- "$pattern" "$report" || { grep -v '^ok ' "$report"; echo "no \"$pattern\""; return 1; }
  done
}
doctor_active_namespaces() {
  local names
  names=$(in_machine "$machine" "$kubectl" --kubeconfig /var/lib/kontiki/admin.kubeconfig get namespaces \
    -l kontiki.io/doctor --field-selector status.phase=Active -o name) && echo "${names:-none}"
}
doctor_is_killed() { # kills doctor as soon as it has created its namespace
  in_machine "$machine" bash -c '
    "$0" doctor >/dev/null 2>&1 &
    doctor=$!
    exec 3< <(exec "$1" --kubeconfig /var/lib/kontiki/admin.kubeconfig get namespaces -l kontiki.io/doctor \
      --field-selector status.phase=Active --watch -o name 2>/dev/null)
    read -r -t 30 -u 3 _
    kill -9 $doctor $!
    wait' "$kontiki" "$kubectl"
  says kontiki-doctor- doctor_active_namespaces
}
