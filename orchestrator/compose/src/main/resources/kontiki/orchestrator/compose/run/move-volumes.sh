# move-volumes [DIRECTORY VOLUME]...: copies each directory to a new volume. The volume may have the files of an interrupted copy.
set -e
while [ $# -gt 0 ]; do
  busybox find "$2" -mindepth 1 -maxdepth 1 -exec busybox rm -rf {} +
  busybox cp -a "$1/." "$2"
  busybox sync -f "$2"
  shift 2
done
