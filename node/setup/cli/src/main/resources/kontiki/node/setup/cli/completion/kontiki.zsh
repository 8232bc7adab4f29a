#compdef kontiki
# Completion for kontiki in zsh. Load it with: source <(kontiki completion zsh)
_kontiki() {
  local program=${${(Q)words[1]}/#\~/$HOME}
  local -a lines
  whence -p -- $program >/dev/null || program=kontiki
  lines=(${(f)"$($program __complete "${words[1,CURRENT-1]} $QIPREFIX$PREFIX" 2>/dev/null </dev/null)"})
  case $lines[1] in
    files) compset -P '*='; _files ;;
    directories) compset -P '*='; _files -/ ;;
    none)
      shift lines
      compadd -S '' -- ${(M)lines:#*[=/]}
      compadd -- ${lines:#*[=/]}
      (( $#lines ))
      ;;
  esac
}
if [[ $funcstack[1] == _kontiki ]]; then
  _kontiki # loaded from a directory in $fpath
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }
  compdef _kontiki kontiki
fi
