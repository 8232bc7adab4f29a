# Loading images, registry settings and containerd drop-ins, on the running two-node cluster in "$data".
# The registries listen on 10.200.0.1. Every setting is undone at the end.

images_plain=10.200.0.1:5000 images_private=10.200.0.1:5443 images_login='tester:pa"ss\w0rd'

images_archive() { # images_archive FILE TEXT [ARCHITECTURE [FILTER]]: local/app:latest, as `docker save` writes it
  local dir=$images/build
  rm -rf "$dir" && mkdir -p "$dir/root" && cp /bin/busybox "$dir/root" && echo "$2" >"$dir/root/text" &&
    tar -C "$dir/root" -cf "$dir/plain.tar" . && ${4:-cat} <"$dir/plain.tar" >"$dir/layer.tar" || return 1
  printf '{"architecture":"%s","os":"linux","config":{"Cmd":["/busybox","tail","-f","/text"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "${3:-$(dpkg --print-architecture)}" "$(sha256sum <"$dir/plain.tar" | cut -d ' ' -f 1)" >"$dir/config.json"
  echo '[{"Config":"config.json","RepoTags":["local/app:latest"],"Layers":["layer.tar"]}]' >"$dir/manifest.json"
  tar -C "$dir" -cf "$images/$1" config.json layer.tar manifest.json
}
