# pack DIRECTORY NAME FOLLOW: writes a tar archive of one file or directory. With FOLLOW=true, NAME is resolved first.
cd "$1" || exit
name=$2
if [ "$3" = true ] && [ -L "$name" ]; then
  target=$(readlink -f -- "$name") && cd "${target%/*}/" || exit
  name=${target##*/}
fi
exec tar -c -f - -- "$name"
