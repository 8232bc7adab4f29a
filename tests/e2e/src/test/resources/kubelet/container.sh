# shellcheck shell=sh
# The command of every generated container. RUNS has an exit code or "hang" for each run, and the last one repeats.
stop() {
  [ ! -e "/state/$NAME.prestop" ] || echo 'preStop has run'
  echo 'got TERM'
  case ${ON_TERM:-0} in
    ignore) return ;;
    report) [ ! -e /state/main.running ] || echo 'main is still running'; exit 0 ;;
    slow) sleep 2; ON_TERM=0 ;;
  esac
  rm -f "/state/$NAME.running"
  exit "${ON_TERM:-0}"
}
trap stop TERM
run=1
while [ -e "/state/$NAME.$run" ]; do run=$((run + 1)); done
: >"/state/$NAME.$run"
: >"/state/$NAME.running"
echo "run $run of $NAME"
echo "arguments: $*"
[ -z "${EXTRA:-}" ] || eval "$EXTRA"
count=0
for outcome in ${RUNS:-$DEFAULT_RUNS}; do
  count=$((count + 1))
  [ $count != $run ] || break
done
if [ "$outcome" != hang ]; then
  sleep 2
  rm -f "/state/$NAME.running"
  exit "$outcome"
fi
while :; do
  sleep 9999 &
  wait
done
