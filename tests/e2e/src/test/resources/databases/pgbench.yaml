# Runs pgbench as a user would, without timeouts, until it gets SIGTERM. Each transaction adds a row to the history table,
# and adds the same amount to an account, a teller and a branch.
apiVersion: v1
kind: Pod
metadata: {name: bench}
spec:
  restartPolicy: Never
  containers:
  - name: bench
    image: kontiki/blog
    imagePullPolicy: IfNotPresent
    command:
    - sh
    - -c
    - |
      trap "stop=1" TERM
      while [ -z "$stop" ]; do
        /usr/lib/postgresql/15/bin/pgbench -h db -U postgres -n -c 4 -T 8 bench 2>&1 | grep -E "processed|error|aborted;"
        sleep 0.3
      done
