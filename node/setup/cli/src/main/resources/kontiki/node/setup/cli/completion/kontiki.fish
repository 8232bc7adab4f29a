# Completion for kontiki in fish. Load it with: kontiki completion fish | source
function __kontiki_complete
    set -l program (commandline -opc | string replace -r '^~' -- $HOME)[1]
    command -q -- $program; or set program kontiki
    command -q -- $program; or return
    set -l lines ($program __complete (commandline -pc | string collect) 2>/dev/null </dev/null)
    set -l token (commandline -ct)
    set -l prefix (string match -r -- '^.*=' $token)
    set -l path (string replace -r -- '^.*=' '' $token)
    switch "$lines[1]"
        case files
            printf '%s\n' "$prefix"(__fish_complete_path "$path")
        case directories
            printf '%s\n' "$prefix"(__fish_complete_directories "$path" '')
        case none
            string join \n -- $lines[2..]
    end
end
complete -c kontiki -e
complete -c kontiki -f -a '(__kontiki_complete)'
