# The package on two Debian 13 machines that boot systemd, on a switch with no route out. Needs PACKAGE=FILE.deb.
# ROOTFS=DIR reuses a root file system that debootstrap has already created.

part_systemd() {
  local before
  check 'Debian 13 is installed' debian_13
  [ -d "$work/worker" ] || return
  new_switch
  boot plane 10.201.0.1
  boot worker 10.201.0.2
  check 'the package installs' install_package
  check 'one machine has ufw, and the other firewalld' firewalls_on
  check "init prints ufw's commands" with_printed_commands 'ufw allow 6443/tcp' plane init
  check "join prints firewalld's commands" with_printed_commands 'zone=trusted --add-source=10.244.0.0/16' \
    worker $(in_machine plane kontiki token create --print-join-command | sed 's/^[^ ]* //')
  check 'both run under the unit' both_under_unit
  check 'a pod that records SIGTERM runs on each' recorders
  check 'each reaches the other pod, DNS and the API server through both firewalls' through_firewalls
  before=$(containers)
  check "up raises the heap of the worker's node and supervisor" \
    in_machine worker kontiki up --jvm-options node=-Xmx500m --jvm-options supervisor=-Xmx100m
  check 'systemctl restart restarts every component' components_restart
  check 'container PIDs and restart counts are unchanged' containers_are "$before"
  check 'systemd restarts a killed supervisor, and nothing else' supervisor_restarts
  check 'installing the package again and upgrading' package_upgraded
  check 'container PIDs and restart counts are still unchanged' containers_are "$before"
  check 'systemctl stop gives the pod SIGTERM and its grace period' stopped_by_systemctl
  check 'down --keep-data stops the unit, and up starts it' stopped_by_down
  power_off plane
  power_off worker reboot
  check 'a reboot gives the pod SIGTERM and its grace period' says '^start term end start term end start term end $' recorded_on worker
  boot worker 10.201.0.2
  check 'the worker waits five minutes for the API server, and no component restarts' waits_for_server
  check 'the node keeps its heap after the reboot' says 'Xmx500m .*kubelet' in_machine worker pgrep -ax java
  check 'the supervisor keeps its heap' says 'Xmx100m .*supervise' in_machine worker pgrep -ax java
  boot plane 10.201.0.1
  check 'its pod then runs again, and the restart count continues' within 180 says '^3 true$' \
    kube get pod on-worker -o 'jsonpath={.status.containerStatuses[0].restartCount} {.status.containerStatuses[0].ready}'
  check 'apt purge stops the cluster, and keeps its data' purged
  check 'up on a worker succeeds with a warning while no API server responds' says 'warning: no API server has responded' \
    in_machine worker sh -c 'kontiki down --keep-data && kontiki up'
  check 'reset stops and disables the unit' was_reset
  power_off plane
  power_off worker
  stop_machines
}

debian_13() {
  local rootfs=${ROOTFS:-$work/rootfs} name
  "$root/tests/tools/installing/packages" debootstrap=debootstrap systemd-container=systemd-nspawn || return 1
  # debootstrap resolves no virtual packages, and firewalld needs one that libpam-systemd provides.
  [ -d "$rootfs" ] || debootstrap --variant=minbase \
    --include=systemd,systemd-sysv,libpam-systemd,dbus,containerd,runc,containernetworking-plugins,nftables,iptables,conntrack,busybox-static,iproute2,procps,ufw,firewalld \
    trixie "$rootfs" || return 1
  for name in plane worker; do
    cp -a "$rootfs" "$work/$name" && cp "$PACKAGE" "$work/$name/root/kontiki.deb" || return 1
    echo $name >"$work/$name/etc/hostname"
    systemd-id128 new >"$work/$name/etc/machine-id"
    : >"$work/$name/etc/resolv.conf"
    # systemd-nspawn mounts the controllers of cgroup v1 read-only.
    printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target '[Service]' Type=oneshot \
      'ExecStart=sh -c "for g in /sys/fs/cgroup/*/; do mount -o remount,bind,rw $$g; done; true"' \
      >"$work/$name/etc/systemd/system/cgroups.service"
    systemctl --quiet --root "$work/$name" add-wants sysinit.target cgroups.service || return 1
  done
}

boot() { # boot NAME ADDRESS: the address comes after systemd has started, as from a slow DHCP server
  (
    [ -e /sys/fs/cgroup/cgroup.controllers ] || export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=0
    exec "$resources/namespace-host" in-cgroups systemd-nspawn --quiet --boot --directory "$work/$1" --private-network \
      --capability=all --register=no --keep-unit --console=passive --resolv-conf=off --link-journal=no --system-call-filter='@keyring bpf'
  ) </dev/null >"$work/$1.log" 2>&1 &
  echo $! >"$work/$1.parent"
  within 30 systemd_pid $! >"$work/$1.pid" || { cat "$work/$1.log"; return 1; }
  connect_machine "$1" "$2"
  within 60 in_machine "$1" systemctl is-active basic.target >/dev/null
}
systemd_pid() { pgrep -x -P "$(pgrep -x -P "$1" systemd-nspawn)" systemd; } # systemd_pid PARENT
power_off() { # power_off NAME [reboot]: systemd-nspawn exits in both cases
  in_machine "$1" systemctl "${2:-poweroff}"
  within 120 exited "$(cat "$work/$1.pid")"
  stop_machine "$1"
}

kube() { in_machine plane kontiki ctl --kubeconfig /var/lib/kontiki/admin.kubeconfig "$@"; }
install_package() {
  local name
  for name in plane worker; do
    in_machine $name dpkg -i /root/kontiki.deb || return 1
  done
}
firewalls_on() {
  in_machine plane systemctl disable --now firewalld && in_machine plane ufw --force enable &&
    within 60 in_machine worker firewall-cmd --state
}
with_printed_commands() { # with_printed_commands PATTERN MACHINE ARGUMENT...: runs kontiki, then what it advises
  local said
  said=$(in_machine "$2" kontiki "${@:3}" 2>&1) && grep -q -- "$1" <<<"$said" || { echo "$said"; return 1; }
  in_machine "$2" sh -ec "$(grep -E '^    (ufw|firewall-cmd) ' <<<"$said")"
}
through_firewalls() {
  local name other
  for name in plane worker; do
    kube run web-$name --image kontiki/kubia --overrides "{\"spec\":{\"nodeName\":\"$name\"}}" &&
      kube expose pod web-$name --port 80 --target-port 8080 || return 1
  done
  for name in plane worker; do
    for other in plane worker; do
      within 60 says "hit web-$other" kube exec on-$name -- timeout 3 wget -qO- http://web-$other.default.svc.cluster.local/ || return 1
    done
    kube exec on-$name -- sh -c 'nc -w 3 kubernetes.default.svc.cluster.local 443 </dev/null' || return 1
  done
  kube delete pod web-plane web-worker
}
components_on() { { in_machine "$1" kontiki status || true; } | awk '$1 == "COMPONENT" { next } /^$/ { exit } { print $1, $3 }'; }
under_unit() {
  local pid pids
  in_machine "$1" systemctl is-active kontiki && pids=$(components_on "$1" | cut -d ' ' -f 2 | grep .) || return 1
  for pid in $pids; do
    says kontiki.service in_machine "$1" cat "/proc/$pid/cgroup" || return 1
  done
}
both_under_unit() { under_unit plane && under_unit worker; }

recorders() {
  local name
  for name in plane worker; do
    sed 's/^      //' <<YAML | kube apply -f - || return 1
      apiVersion: v1
      kind: Pod
      metadata: {name: on-$name}
      spec:
        nodeName: $name
        tolerations: [{operator: Exists}]
        volumes: [{name: record, hostPath: {path: /srv}}]
        containers:
        - name: recorder
          image: kontiki/kubia
          volumeMounts: [{name: record, mountPath: /srv}]
          command: [sh, -c, 'exec >>/srv/record; echo start; trap "echo term; sleep 6; echo end; exit" TERM; sleep 99999 & wait']
YAML
  done
  kube wait --for=condition=Ready pod/on-plane pod/on-worker --timeout 90s
}
recorded_on() { tr '\n' ' ' <"$work/$1/srv/record"; }
containers() {
  in_machine plane pgrep -x sleep
  in_machine worker pgrep -x sleep
  within 60 kube get pods -o 'jsonpath={range .items[*]}{.status.containerStatuses[0].containerID} {.status.containerStatuses[0].restartCount}{"\n"}{end}'
}
containers_are() { [ "$(wc -l <<<"$1")" = 4 ] && diff <(echo "$1") <(containers); }

components_restart() {
  local name before
  for name in plane worker; do
    before=$(components_on $name | grep .) || return 1
    in_machine $name systemctl restart kontiki && in_machine $name kontiki status && under_unit $name &&
      ! grep -Fx "$before" <(components_on $name) || return 1
  done
}
supervisor_restarts() {
  local before
  before=$(components_on worker | grep -v supervisor) || return 1
  in_machine worker systemctl kill --kill-whom=main --signal=KILL kontiki &&
    within 60 says 'NRestarts=1' in_machine worker systemctl show kontiki && within 60 under_unit worker &&
    diff <(echo "$before") <(components_on worker | grep -v supervisor)
}
package_upgraded() { # to the same build under another version
  local name
  install_package || return 1
  for name in plane worker; do
    (cd "$work/$name/usr/lib/kontiki" && mkdir -p kontiki.new/kontiki/node/host && cd kontiki.new &&
      printf 'version=99.0.0\ncommit=next\n' >kontiki/node/host/version.properties &&
      jar uf ../node-host-*.jar kontiki && cd .. && rm -r kontiki.new run/*.aot -f) &&
      says 'This host runs 99.0.0' in_machine $name kontiki upgrade apply --yes && under_unit $name || return 1
  done
}
stopped_by_systemctl() {
  in_machine worker systemctl stop kontiki && says '^start term end $' recorded_on worker &&
    fails '^0$' in_machine worker pgrep -c -f /var/lib/kontiki/nodes/worker/[c]ontainerd &&
    in_machine worker systemctl start kontiki && within 60 says 'end start $' recorded_on worker
}
stopped_by_down() {
  in_machine worker kontiki down --keep-data && fails '^inactive' in_machine worker systemctl is-active kontiki &&
    in_machine worker kontiki up && under_unit worker && within 60 says 'end start term end start $' recorded_on worker
}
waits_for_server() {
  within 90 says 'worker/proxy [0-9]' components_on worker && components_on worker >"$work/components" || return 1
  for _ in {1..60}; do
    sleep 5
    unchanged "$work/components" components_on worker || return 1
  done
  in_machine worker systemctl is-active kontiki
}
was_reset() {
  in_machine worker kontiki reset --yes && fails '^inactive' in_machine worker systemctl is-active kontiki &&
    fails '^disabled' in_machine worker systemctl is-enabled kontiki
}
purged() {
  in_machine plane dpkg --purge kontiki && says 'term end $' recorded_on plane &&
    fails '^0$' in_machine plane pgrep -c -x java && [ -s "$work/plane/var/lib/kontiki/cluster.json" ] &&
    lacks KONTIKI in_machine plane iptables -S
}
