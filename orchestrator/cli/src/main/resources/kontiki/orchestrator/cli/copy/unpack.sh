# unpack TARGET NAME PACKED TOUCH: extracts an archive whose root is PACKED, and copies that to TARGET as if it were called NAME.
# TOUCH is -m to give the files the current time, or else empty.
target=$1
if [ -d "$target" ]; then
  [ "$2" != "$3" ] || exec tar -x $4 -f - -C "$target"
  target=$target/$2
fi
parent=$(dirname "$target")
[ -d "$parent" ] || { echo "no such directory: $parent" >&2; exit 1; }
scratch=$(mktemp -d "$parent/.kontiki-cp.XXXXXX") || exit
trap 'rm -rf "$scratch"' EXIT
tar -x $4 -f - -C "$scratch" || exit
if [ -d "$scratch/$3" ] && [ ! -L "$scratch/$3" ]; then
  cp -a "$scratch/$3/." "$target"
else
  case $target in */) echo "no such directory: $target" >&2; exit 1 ;; esac
  cp -a "$scratch/$3" "$target"
fi
