# Runs the projects in compose/docker under Docker Compose and under 'kontiki compose', and compares what they observe.
# compose/docker/behaviours lists the observations. The variable "side" is docker or kontiki.

part_compose_docker() {
  local name names
  check 'DOCKER_COMPOSE is the Docker Compose program' "${DOCKER_COMPOSE:-false}" version
  check 'Buildah is installed' buildah_setup
  check 'a private Docker daemon starts' docker_daemon_start
  check 'two versions of an image are made' observer_images
  check 'the projects run under Docker' observe_side docker
  check 'the Docker daemon stops' docker_daemon_stop
  check 'kontiki up' "$kontiki" up --isolated --yes --name compose --data-dir "$data"
  check 'the projects run under Kontiki' observe_side kontiki
  mapfile -t names < <(behaviours | cut -d '|' -f 1)
  for name in "${names[@]}"; do check "Compose: $name" compare_behaviour "$name"; done
  check 'the manual has these results' diff <(grep '^| [a-z]' "$root/docs/development/compose-docker.md") <(behaviour_table)
  stop_cluster
}

observer_images() {
  local layer=$work/observer version
  mkdir -p "$layer"/{bin,etc,tmp,seed,home/app,www/cgi-bin} && cp /bin/busybox "$layer/bin" && "$layer/bin/busybox" --list |
    grep -vx busybox | xargs -I NAME ln -sf busybox "$layer/bin/NAME" || return 1
  printf 'root:x:0:0::/root:/bin/sh\napp:x:1000:1000::/home/app:/bin/sh\n' >"$layer/etc/passwd"
  printf 'root:x:0:\napp:x:1000:\nstaff:x:50:app\n' >"$layer/etc/group"
  # shellcheck disable=SC2016
  printf '#!/bin/sh\necho\necho "$REMOTE_ADDR" | tr -dc "0-9.:f" | sed "s/.*://"\n' >"$layer/www/cgi-bin/client"
  echo reached >"$layer/www/index.html"
  touch "$layer/seed/file" && chown -R 1000:1000 "$layer/seed" && chmod 750 "$layer/seed" && chmod 1777 "$layer/tmp" && chmod +x "$layer/www/cgi-bin/client"
  for version in 1 2; do
    echo "$version" >"$layer/version"
    tar -C "$layer" -c . | private_docker import -c 'ENV PATH=/bin FROM_IMAGE=image' -c 'CMD ["sh", "-c", "httpd -f -h /www; exit 1"]' \
      -c 'VOLUME /declared' -c 'HEALTHCHECK --interval=1s CMD touch /tmp/checked' - localhost/observer:release &&
      private_docker save -o "$work/observer-$version.tar" localhost/observer:release || return 1
  done
}

# What differs between the sides.

side_compose() { # side_compose PROJECT ARGUMENT...
  if [ "$side" = docker ]; then
    (cd "$work/$side-projects/$1" && DOCKER_CONFIG=$work/docker/config DOCKER_HOST=unix://$work/docker/socket "$DOCKER_COMPOSE" "${@:2}")
  else
    (cd "$work/$side-projects/$1" && "$kontiki" compose "${@:2}")
  fi <"${input:-/dev/null}"
}
side_exec() { # side_exec PROJECT/SERVICE SCRIPT
  if [ "$side" = docker ]; then
    side_compose "${1%/*}" exec -T "${1#*/}" sh -c "$2"
  else
    local name=${1#*/}
    "$kubectl" exec -q -n "${1%/*}" "deployment/${name//_/-}" -- sh -c "$2"
  fi
}
side_load() { # side_load VERSION
  if [ "$side" = docker ]; then private_docker load -i "$work/observer-$1.tar"; else "$kontiki" image load --data-dir "$data" "$work/observer-$1.tar"; fi
}
in_runtime_network() { if [ "$side" = docker ]; then in_docker_network "$@"; else nsenter --net=/run/netns/compose-kn1 "$@"; fi; }
side_curl() { # side_curl PROJECT PORT PATH [OPTION...]: requests a published port from outside the containers
  local address=198.51.100.1:$2 client=(in_docker_network curl)
  if [ "$side" = kontiki ]; then
    address=$(side_compose "$1" ps | grep -oE "[0-9.]+:$2") || return 1
    client=(curl)
  fi
  "${client[@]}" -fs --noproxy '*' -m 3 "http://$address$3" "${@:4}"
}
side_objects() { # prints the services and volumes of the project "removal"
  if [ "$side" = docker ]; then
    private_docker ps -a --filter label=com.docker.compose.project=removal --format '{{.Label "com.docker.compose.service"}}' | sort
    private_docker volume ls -q | sed -n 's/^removal_//p'
  else
    "$kubectl" get -n removal deployments,pvc -o name | cut -d / -f 2
  fi | xargs
}

# Running and comparing.

behaviours() { grep -v '^#' "$root/.ci/e2e.d/compose/docker/behaviours" | sed -E 's/ +\| /|/; s/ +\| /|/; s/ *\| /|/' | grep .; }

observe_side() { # observe_side SIDE: writes "BEHAVIOUR|VALUE" lines to $work/observed-SIDE
  local side=$1 registry name where command value strict=()
  cp -r "$root/.ci/e2e.d/compose/docker" "$work/$side-projects" && mkdir "$work/$side-projects"/{main,warned,operated}/shared || return 1
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "127.0.0.1:5000"}\n' "$work/$side-registry" >"$work/registry.yaml"
  # shellcheck disable=SC2016
  in_runtime_network sh -c 'echo $$ >"$0.pid"; exec docker-registry serve "$0.yaml"' "$work/registry" >"$work/registry.log" 2>&1 &
  [ "$side" = docker ] || strict=(--strict)
  if within 20 push_observer 1 && side_load 1 && side_compose main up -d "${strict[@]}" && side_compose warned up -d; then
    while IFS='|' read -r name _ where command; do
      if [ "$where" = host ]; then value=$(eval "$command"); else value=$(side_exec "$where" "$command"); fi </dev/null
      echo "$name|$(tr -s '[:space:]' ' ' <<<"${value:-(empty)}" | sed 's/^ //; s/ $//')"
    done < <(behaviours) >"$work/observed-$side"
  fi
  registry=$(<"$work/registry.pid") && kill "$registry"
  side_compose operated -p operated down -v --remove-orphans && side_compose main down -v && side_compose warned down -v && side_compose removal -p removal down -v && [ -s "$work/observed-$side" ]
}

observed() { awk -F '|' -v name="$2" '$1 == name { print $2 }' "$work/observed-$1"; } # observed SIDE BEHAVIOUR

compare_behaviour() { # compare_behaviour NAME
  local expected in_docker in_kontiki side=kontiki
  expected=$(behaviours | awk -F '|' -v name="$1" '$1 == name { print $2 }') in_docker=$(observed docker "$1") in_kontiki=$(observed kontiki "$1")
  printf 'Docker: %s\nKontiki: %s\n' "$in_docker" "$in_kontiki"
  case $expected in
    same) [ -n "$in_docker" ] && [ "$in_docker" = "$in_kontiki" ] ;;
    refused) [ "$in_docker" != "$in_kontiki" ] && [ "$in_kontiki" = 'error: everything' ] ;;
    every\ pod | differs) [ "$in_docker" != "$in_kontiki" ] ;;
    *) [ "$in_docker" != "$in_kontiki" ] && fails "^Warning: .*${expected#warns }" side_compose warned up --strict ;;
  esac
}

behaviour_table() {
  local name expected
  behaviours | while IFS='|' read -r name expected _; do
    echo "| $name | \`$(observed docker "$name")\` | \`$(observed kontiki "$name")\` | ${expected/#warns */warning} |"
  done
}

# The steps that the file "behaviours" uses.

push_observer() { # push_observer VERSION
  local tag
  for tag in latest always; do
    in_runtime_network skopeo copy -q --dest-tls-verify=false "docker-archive:$work/observer-$1.tar" "docker://127.0.0.1:5000/observer:$tag" || return 1
  done
}
main_up() { side_compose main up -d "$@" >&2; }
client_address() { side_curl main 8080 /cgi-bin/client -w ' %{local_ip}' | xargs | awk '{ print $1 == $2 ? "the client" : "another" }'; }

replaced_by() { # replaced_by COMMAND...: prints the services whose containers the command replaces
  local services=(db latest plain pulled web) service
  for service in "${services[@]}"; do side_exec "main/$service" 'touch /tmp/old' || return 1; done
  "$@" || echo failed
  for service in "${services[@]}"; do side_exec "main/$service" "test -e /tmp/old || echo $service"; done
}

after_exit() { # after_exit PROJECT/SERVICE SCRIPT: makes the container exit, and runs the script if it starts again
  local started="cut -d ' ' -f 22 /proc/1/stat" before
  before=$(side_exec "$1" "$started") || return 1
  # shellcheck disable=SC2016
  side_exec "$1" 'touch /tmp/file; kill $(pidof httpd sleep)'
  if within 20 side_exec "$1" "[ \$($started) != $before ]" >/dev/null; then side_exec "$1" "$2"; else echo exited; fi
}

sick_port_is_closed() { ! side_curl main 8081 /; }
unhealthy_port() {
  side_exec main/sick 'touch /tmp/sick' || return 1
  if within 8 sick_port_is_closed >/dev/null; then echo closed; else echo open; fi
  side_exec main/sick 'rm /tmp/sick'
}

left_by() { # left_by ARGUMENT...: prints what is left of the project "removal" after a command
  [ "$(side_objects | wc -w)" = 6 ] || side_compose removal -f compose.yaml -f extra.yaml --profile debug up -d >&2 || return 1
  side_compose removal "$@" >&2 || echo error:
  side_objects | sed 's/^app debug extra files records traces$/everything/'
}

operate() { side_compose operated "$@"; echo "exit $?"; } # operate ARGUMENT...: prints the standard output and the exit code
operate_code() { operate "$@" | tail -n 1; }
running() { side_compose operated ps --services | sort; }

logged() { # logged FILE ARGUMENT...: prints the services that start or stop, in their order
  local file=$work/$side-projects/operated/shared/$1
  : >"$file"
  operate "${@:2}"
  [ "$1" = stops ] || within 20 side_exec operated/app 'pidof httpd' >&2
  cat "$file"
}

reaches() { # reaches PROJECT/SERVICE NAME...
  local name
  for name in "${@:2}"; do within 8 side_exec "$1" "timeout 3 wget -qO- http://$name/" | grep -x reached || echo unreachable; done
}

# shellcheck disable=SC2016
list_tree='find . -mindepth 1 | sort | while read -r path; do if [ -L "$path" ]; then echo "${path#./}@"; else echo "${path#./}"; fi; done'
copy_in() { # copy_in ARGUMENT...: prints what cp leaves in the empty directory /tmp/t
  local tree=$work/$side-projects/operated/tree
  mkdir -p "$tree" && install -o 1000 -m 640 /dev/null "$tree/file" && ln -sf file "$tree/link" &&
    side_exec operated/app 'rm -rf /tmp/t; mkdir /tmp/t' && operate cp "$@" && side_exec operated/app "cd /tmp/t; $list_tree"
}
copy_out() { # copy_out ARGUMENT...: prints what cp leaves in the empty directory out
  local out=$work/$side-projects/operated/out
  rm -rf "$out" && mkdir "$out" && operate cp "$@" && (cd "$out" && sh -c "$list_tree")
}

with_builder() { # with_builder COMMAND ARGUMENT...
  cp /bin/busybox "$work/$side-projects/operated/image"
  if [ "$side" = docker ]; then
    DOCKER_BUILDKIT=0 operate "$@"
  else
    CONTAINERS_STORAGE_CONF=$work/storage.conf operate "$1" --builder buildah --data-dir "$data" "${@:2}"
  fi
}
