# Prints a line for each other process: UID PID PPID TTY CPU-TICKS AGE-TICKS COMMAND. Many images have no ps.
read -r uptime _ </proc/uptime
for process in /proc/[0-9]*; do
  [ "$process" != "/proc/$$" ] || continue
  {
    read -r stat <"$process/stat" || continue
    while read -r key _ uid _; do [ "$key" != Uid: ] || break; done <"$process/status"
    command=$(tr '\0\n' '  ' <"$process/cmdline")
  } 2>/dev/null
  set -f
  set -- ${stat##*) }
  [ $# -lt 20 ] || printf '%s\n' "$uid ${process#/proc/} $2 $5 $((${12} + ${13})) $((${uptime%.*}00 + 100 - ${20})) ${command:-<defunct>}"
done
