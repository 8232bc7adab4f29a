# The assertions that all parts use.

# check NAME COMMAND...: runs the command, and prints "ok" or the end of its output.
check() {
  local name=$1 started out
  shift
  started=$(date +%s%N)
  if out=$("$@" 2>&1); then
    passed=$((passed + 1))
    printf 'ok    %s (%s ms)\n' "$name" $((($(date +%s%N) - started) / 1000000))
    [ -z "${TRANSCRIPT:-}" ] || printf '$ %s\n%s\n' "$*" "$out" | sed 's/^/      /'
  else
    failed=$((failed + 1))
    printf 'FAIL  %s\n%s\n' "$name" "$(printf '%s' "$out" | tail -n 15 | sed 's/^/      /')"
    keep_logs "$name"
  fi
}

keep_logs() { # keep_logs NAME: copies the logs of a failed check, before they are deleted with the cluster
  local kept log
  kept="$root/target/e2e/$(date +%F.%H%M%S) ${1//\//-}"
  for log in data/log upstream-log laptop/disk/log laptop/kontiki/log laptop/kontiki-clusters/east/log alpha/kontiki/log beta/kontiki/log gamma/kontiki/log; do
    [ -d "$work/$log" ] || continue
    mkdir -p "$kept"
    (cd "$work" && cp -r --parents "$log" "$kept")
    echo "      logs: $kept/$log"
    # CI keeps only the output, so the latest warnings go there too.
    grep -rhE '^[^ ]+ (WARN|ERROR) ' "$work/$log" | sort | tail -n 5 | cut -c 1-300 | sed 's/^/        /'
  done
}

# within SECONDS COMMAND...: retries the command until it succeeds. On timeout, prints its last output.
within() {
  local deadline=$((SECONDS + $1)) out
  shift
  until out=$("$@" 2>&1); do
    [ $SECONDS -lt "$deadline" ] || { printf '%s\n' "$out"; return 1; }
    sleep 0.2
  done
  [ -z "$out" ] || printf '%s\n' "$out"
}

# says PATTERN COMMAND...: the command succeeds and its output matches.
says() {
  local pattern=$1 out
  shift
  out=$("$@" 2>&1) || { printf '%s\n' "$out"; return 1; }
  grep -qE -- "$pattern" <<<"$out" || { printf 'no "%s" in:\n%s\n' "$pattern" "$out"; return 1; }
  [ -z "${TRANSCRIPT:-}" ] || printf '%s\n' "$out"
}

# fails PATTERN COMMAND...: the command fails and its output matches.
fails() {
  local pattern=$1 out
  shift
  [ ${#pattern} -gt 1 ] || { echo "the pattern '$pattern' would match any error"; return 1; }
  if out=$("$@" 2>&1); then printf 'succeeded:\n%s\n' "$out"; return 1; fi
  grep -qE -- "$pattern" <<<"$out" || { printf 'no "%s" in:\n%s\n' "$pattern" "$out"; return 1; }
}

# lacks PATTERN COMMAND...: the command succeeds and no line of its stdout matches. Use it instead of "! COMMAND | grep",
# which also passes if the command fails.
lacks() {
  local pattern=$1 out
  shift
  out=$("$@") || { printf '%s\n' "$out"; return 1; }
  grep -E -- "$pattern" <<<"$out"
  [ $? = 1 ]
}

# unchanged FILE COMMAND...: the command succeeds and prints the file's content, which is not empty.
unchanged() {
  [ -s "$1" ] || { echo "nothing was recorded in $1"; return 1; }
  "${@:2}" | diff "$1" -
}

exited() { ! kill -0 "${1:?}" 2>/dev/null; } # exited PID

host_state() { DATA_DIR=$data "$resources/host-state"; }
