# Runs pgbench, and inserts numbered rows. It logs the time and the number of each row that was committed.
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  nodeName: alpha
  terminationGracePeriodSeconds: 1
  containers:
  - name: main
    image: local/postgres
    imagePullPolicy: Never
    env:
    - {name: PATH, value: "/usr/lib/postgresql/15/bin:/bin:/usr/local/bin"}
    - {name: PGUSER, value: postgres}
    - {name: PGCONNECT_TIMEOUT, value: "2"}
    command:
    - sh
    - -c
    - |
      export PGHOST=$DB_SERVICE_HOST
      while [ ! -e /tmp/stop ]; do pgbench -n -c 4 -R 100 -T 20 >/dev/null 2>&1 || sleep 1; done &
      row=0
      while [ ! -e /tmp/stop ]; do
        row=`expr $row + 1`
        timeout 5 psql -qc "insert into rows values ($row)" 2>/dev/null && echo "`cut -d ' ' -f 1 /proc/uptime` $row"
        sleep 0.2
      done
      wait
  restartPolicy: Never
