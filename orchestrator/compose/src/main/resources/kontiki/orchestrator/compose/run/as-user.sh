# as-user USER[:GROUP] COMMAND...: runs a command as another user, because the exec API has no such option.
user=${1%%:*} group=${1#"${1%%:*}"} known=
group=${group#:}
shift
if [ -r /etc/passwd ]; then
  while IFS=: read -r name _ uid gid _ home _; do
    if [ "$name" = "$user" ] || [ "$uid" = "$user" ]; then known=yes; break; fi
  done </etc/passwd
fi
if [ -z "$known" ]; then
  case $user in '' | *[!0-9]*) echo "unable to find user $user in /etc/passwd" >&2; exit 126 ;; esac
  uid=$user gid=0 home=/
fi
export HOME="$home"
if [ "$uid" = "$(id -u)" ]; then
  case $group in '' | "$(id -g)") exec "$@" ;; esac
fi
if [ "$(id -u)" != 0 ]; then
  echo "cannot change the user, because the container does not run as root; use 'compose run --user'" >&2
  exit 126
fi
if setpriv --reuid 0 true 2>/dev/null; then
  if [ -n "$known" ] && [ -z "$group" ]; then groups=--init-groups; else groups=--clear-groups; fi
  exec setpriv --reuid "$uid" --regid "${group:-$gid}" "$groups" -- "$@"
fi
if [ -n "$known" ] && [ -z "$group" ]; then
  exec su -m -s /bin/sh -c 'exec "$0" "$@"' -- "$name" "$@"
fi
echo "a group, or a user that is not in /etc/passwd, needs setpriv of util-linux in the image" >&2
exit 126
