# Completion for kontiki in bash. Load it with: source <(kontiki completion bash)
_kontiki() {
  local program fallback
  program=$(type -P -- "${1/#\~/$HOME}") || program=kontiki
  {
    read -r fallback
    mapfile -t COMPREPLY
  } < <("$program" __complete "${COMP_LINE:0:COMP_POINT}" "$2" 2>/dev/null </dev/null)
  case $fallback in
    files) compopt -o default ;;
    directories) compopt -o dirnames ;;
  esac
  case ${COMPREPLY[0]-} in *[=/]) compopt -o nospace ;; esac
}
complete -F _kontiki kontiki
