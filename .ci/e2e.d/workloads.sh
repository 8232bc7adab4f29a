# Jobs, StatefulSets, rollouts, preemption and disruption budgets.

# These checks mostly wait for the clock, so they are a part of their own.
part_cron_and_hpa() {
  check 'kontiki up' "$kontiki" up --isolated --yes --nodes 2 --data-dir "$data"
  check 'a CronJob runs manually and on schedule' cron_jobs
  check 'an HPA scales a Deployment up and down' autoscaled
  stop_cluster
}

cron_jobs() {
  "$kubectl" create cronjob tick --image=kontiki/kubia --schedule='* * * * *' -- true &&
    "$kubectl" create job by-hand --from=cronjob/tick &&
    "$kubectl" wait --for=condition=complete --timeout=60s job/by-hand &&
    within 90 says 'tick-[0-9]+ +Complete' "$kubectl" get jobs &&
    "$kubectl" delete cronjob tick && within 60 no_pods # deletes its Jobs too
}
