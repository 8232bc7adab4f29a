# import-volume VOLUME: extracts the tar archive on standard input to a new volume, which may have the files of an interrupted copy.
set -e
busybox find "$1" -mindepth 1 -maxdepth 1 -exec busybox rm -rf {} +
busybox tar -x -f - --numeric-owner -C "$1"
busybox sync -f "$1"
