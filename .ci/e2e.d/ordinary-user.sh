# The README's quick start through the real sudo, in a checkout that is not built yet. The user is not in /etc/passwd, has
# the only JDK 25, Maven and Maven settings, has no locale, and has a KUBECONFIG for another cluster. /tmp is noexec.
# All of that exists only on the test machine, which has its own /etc. Needs a Maven repository that can build Kontiki.

part_ordinary_user() {
  local home=/var/lib/home/ada
  check 'sudo and a second user database are installed' "$root/tests/tools/installing/packages" sudo=sudo libnss-extrausers=/usr/share/doc/libnss-extrausers
  check 'an image of nginx is built from Debian packages' nginx_image
  new_switch
  new_machine laptop 10.201.0.1
  check 'a test host serves it' laptop_and_test_host nginx:latest
  check 'the user has a checkout, a JDK, Maven and its settings' create_ordinary_user
  check 'on this machine, the test host is Docker Hub' test_host_is_docker_hub
  check "the user's KUBECONFIG selects another cluster" other_cluster_records_requests
  check 'root finds no JDK 25' fails 'no JDK 25' on_laptop bash -c '. "$0"' $home/kontiki/node/distribution/launcher/jdk
  check "the README's quick start, word for word" says 'Welcome to nginx' quick_start_as_user 1
  check 'the background recording is stopped' stop_recording
  check 'the other cluster received no request' diff /dev/null "$work/other-cluster.log"
  check 'nothing in the home directory belongs to root' lacks . find "$work/laptop/home/ada" -user root
  check 'a Secret keeps its bytes' says '^Z3LDvG4=$' as_user '
    ./kontiki ctl create secret generic db --from-literal password=grün && ./kontiki ctl get secret db -o jsonpath={.data.password}'
  check 'image ls loads its native library' says nginx as_user 'sudo ./kontiki image ls'
  check 'down --keep-data stops the pods gracefully' says 'stopping 1 pod' as_user 'sudo ./kontiki down --keep-data'
  check 'two up --name commands at once both succeed' says 'waiting: another kontiki command' as_user \
    'sudo ./kontiki up --isolated --name east & sudo ./kontiki up --isolated --name west && wait $!'
  check 'down fails if it cannot stop the pods gracefully' fails 'could not be stopped gracefully' down_without_native_libraries
  check 'the named clusters are deleted' as_user 'sudo ./kontiki down --yes --name east && sudo ./kontiki down --yes --name west'
  check "the README's last command" fails 'use --yes' quick_start_as_user 2
  check 'the same with --yes' says 'The cluster is removed' as_user 'sudo ./kontiki down --yes'
  check 'the user can still build' as_user 'mvn --quiet package -Dquick -Dunchecked'
  check 'the other cluster is not selected again, and its entries are unchanged' other_cluster_is_untouched
  kill "$(cat "$work/registry.pid")" "$(cat "$work/hub.pid")"
  stop_machines
}

as_user() { # as_user SCRIPT: runs it in the checkout, with the variables of the user's login shell
  on_laptop setpriv --reuid ada --regid ada --init-groups env -i HOME=$home USER=ada JAVA_HOME=$home/tools/java \
    PATH=$home/tools/maven/bin:/usr/bin:/bin KUBECONFIG=$home/work.kubeconfig bash -ec "cd ~/kontiki; $1"
}

quick_start_as_user() { readme_block "$1" && as_user '. /var/lib/quick-start'; }

create_ordinary_user() {
  local files=$work/laptop/home/ada maven
  . "$root/node/distribution/launcher/jdk"
  maven=$(dirname "$(dirname "$(realpath "$(command -v mvn)")")")
  mkdir -p "$files"/{kontiki,tools,.m2} "$work/laptop/extrausers" &&
    git -C "$root" ls-files -z --cached --others --exclude-standard | tar -C "$root" --null -T - -c | tar -C "$files/kontiki" -x &&
    cp -rL "$JAVA_HOME" "$files/tools/java" && cp -rL "$maven" "$files/tools/maven" &&
    cp -r "$real_home/.m2/repository" "$files/artifacts" || return 1
  echo "<settings><localRepository>$home/artifacts</localRepository><offline>true</offline></settings>" >"$files/.m2/settings.xml"
  echo "ada:x:5150:5150::$home:/bin/bash" >"$work/laptop/extrausers/passwd"
  echo 'ada:x:5150:' >"$work/laptop/extrausers/group"
  echo 'ada:*:19000::::::' >"$work/laptop/extrausers/shadow"
  printf '%s\n' 'current-context: work' 'contexts: [{name: work, context: {cluster: work, user: ada}}]' 'users: [{name: ada, user: {}}]' \
    'clusters: [{name: work, cluster: {server: "https://127.0.0.1:7443", insecure-skip-tls-verify: true}}]' |
    tee "$work/work.kubeconfig" >"$files/work.kubeconfig"
  chown -hR 5150:5150 "$files" && on_laptop bash -ec '
    mount --bind /var/lib/resolv.conf /etc/resolv.conf
    sed -i -E "s/^(passwd|group|shadow):.*/\1: files extrausers/" /etc/nsswitch.conf
    echo "127.0.0.1 localhost laptop" >/etc/hosts
    echo "ada ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/ada
    rm -f /etc/default/locale /etc/environment
    for directory in "$@"; do [ ! -d "$directory" ] || mount -t tmpfs none "$directory"; done
    mount -t tmpfs -o noexec,mode=1777 none /tmp' - "$JAVA_HOME" /usr/lib/jvm "$maven"
}

test_host_is_docker_hub() { # so that the commands need no mirror flag
  local name=registry-1.docker.io
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=DNS:$name \
    -keyout "$work/hub.key" -out "$work/laptop/hub.crt" || return 1
  sed "s|:5000\"|:443\", tls: {certificate: $work/laptop/hub.crt, key: $work/hub.key}|" "$work/mirror.yaml" >"$work/hub.yaml"
  nsenter --net --target "$switch" docker-registry serve "$work/hub.yaml" >"$work/hub.log" 2>&1 &
  echo $! >"$work/hub.pid"
  on_laptop sh -ec "echo 10.201.0.254 $name >>/etc/hosts; cat /var/lib/hub.crt >>/etc/ssl/certs/ca-certificates.crt" &&
    within 20 as_user "curl -sSf https://$name/v2/"
}

other_cluster_records_requests() { # it logs each connection
  on_laptop setsid -f python3 -c 'import socket
server = socket.create_server(("127.0.0.1", 7443))
print("listening", flush=True)
while True: print("connection", server.accept()[0].close(), flush=True)' >>"$work/other-cluster.log" 2>&1 &&
    within 10 grep listening "$work/other-cluster.log" &&
    fails '^curl: \(' as_user 'curl -sS https://127.0.0.1:7443/' && within 10 grep connection "$work/other-cluster.log" && : >"$work/other-cluster.log"
}

other_cluster_is_untouched() {
  fails 'context' as_user './kontiki ctl get nodes' && diff /dev/null "$work/other-cluster.log" &&
    diff -I ^current-context "$work/work.kubeconfig" "$work/laptop/home/ada/work.kubeconfig"
}

stop_recording() { # it would take minutes. Its script leads a session, and exits when the rest of that is killed.
  local leader
  leader=$(on_laptop pgrep --oldest --full '^bash .*/record --after') ||
    { on_laptop test -s "$home/kontiki/node/distribution/target/kontiki/run/kontiki.aot"; return; } # it has finished
  within 60 on_laptop sh -c '! pgrep --session $0 || { kill -9 $(pgrep --session $0 | grep -vx $0); false; }' "$leader"
}

down_without_native_libraries() {
  as_user './kontiki ctl --context kontiki-east run web --image kontiki/kubia
    ./kontiki ctl --context kontiki-east wait --for condition=Ready pod/web --timeout 120s
    mv node/distribution/target/kontiki/run/native{,.hidden}; trap "mv node/distribution/target/kontiki/run/native{.hidden,}" EXIT
    sudo ./kontiki down --keep-data --name east'
}
