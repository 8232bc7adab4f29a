# A private Docker daemon, with its own socket and files. Its bridges, firewall rules and published ports are in its own
# network namespace, which has no route to another host.

docker_daemon_start() { # starts the daemon in $work/docker
  mkdir -p "$work/docker"
  printf 'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n' >"$work/docker/containerd.toml"
  echo '{}' >"$work/docker/daemon.json"
  # The daemon stops when its parent exits, or when the file "pid" is removed.
  # shellcheck disable=SC2016
  unshare --net --mount bash -c '
    folder=$1 parent=$2
    mount -t tmpfs tmpfs /run || exit
    [ ! -d /etc/docker ] || mount -t tmpfs tmpfs /etc/docker
    ip link set lo up
    ip address add 198.51.100.1/32 dev lo
    echo $$ >"$folder/pid"
    containerd --config="$folder/containerd.toml" --address="$folder/containerd" --root="$folder/images" --state="$folder/state" &
    containerd=$!
    dockerd --config-file="$folder/daemon.json" --containerd="$folder/containerd" --data-root="$folder/data" --exec-root="$folder/exec" \
      --pidfile="$folder/dockerd.pid" --host="unix://$folder/socket" --exec-opt=native.cgroupdriver=cgroupfs \
      --cgroup-parent="/kontiki-docker-$$" --shutdown-timeout=1 &
    dockerd=$!
    while [ -e "$folder/pid" ] && kill -0 "$parent" "$dockerd"; do sleep 0.5; done
    kill "$dockerd"
    wait "$dockerd"
    kill "$containerd"
    wait
    find /sys/fs/cgroup -depth -type d \( -path "*/kontiki-docker-$$" -o -path "*/kontiki-docker-$$/*" \) -exec rmdir {} ";"
  ' daemon "$work/docker" $$ >"$work/docker/log" 2>&1 </dev/null &
  within 60 private_docker version || { tail "$work/docker/log"; return 1; }
}

docker_daemon_stop() {
  local pid
  pid=$(<"$work/docker/pid") && rm "$work/docker/pid" && within 60 exited "$pid"
}

private_docker() { DOCKER_CONFIG=$work/docker/config docker --host "unix://$work/docker/socket" "$@"; }
in_docker_network() { nsenter --net --target "$(<"$work/docker/pid")" "$@"; }
