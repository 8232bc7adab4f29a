# Log search on two nodes: deleted pods, results equal to grep's, and the isolation of namespaces.

log_lines() { seq 2000 | sed "s/^/$1 line /"; }
