# Unit tests of the output of 'kontiki monitoring rules', for 'promtool test rules'. Time starts at 0.
rule_files: [kontiki-rules.yaml]
evaluation_interval: 5m
tests:
- name: certificates that two API servers report
  interval: 5m
  input_series:
  - {series: 'kontiki_certificate_end_timestamp_seconds{instance="a",machine="n1",set="node",name="valid"}', values: 2678400x9}
  - {series: 'kontiki_certificate_end_timestamp_seconds{instance="a",machine="n1",set="node",name="soon"}', values: 2505600x9}
  - {series: 'kontiki_certificate_end_timestamp_seconds{instance="b",machine="n1",set="node",name="soon"}', values: 2505600x9}
  - {series: 'kontiki_certificate_end_timestamp_seconds{instance="a",machine="n2",set="node",name="expired"}', values: 1x9}
  promql_expr_test:
  - expr: ALERTS{alertstate="firing"}
    eval_time: 20m
    exp_samples:
    - {value: 1, labels: 'ALERTS{alertname="KontikiCertificateExpiresSoon",alertstate="firing",severity="warning",machine="n1",set="node",name="soon"}'}
    - {value: 1, labels: 'ALERTS{alertname="KontikiCertificateExpiresSoon",alertstate="firing",severity="critical",machine="n2",set="node",name="expired"}'}
- name: backups
  interval: 5m
  input_series:
  - {series: 'kontiki_backup_last_failure_timestamp_seconds{cluster="never"}', values: 5x9}
  - {series: 'kontiki_backup_last_failure_timestamp_seconds{cluster="failed"}', values: 5x9}
  - {series: 'kontiki_backup_last_success_timestamp_seconds{cluster="failed"}', values: 4x9}
  - {series: 'kontiki_backup_last_failure_timestamp_seconds{cluster="recovered"}', values: 5x9}
  - {series: 'kontiki_backup_last_success_timestamp_seconds{cluster="recovered"}', values: 6x600}
  - {series: 'kontiki_backup_last_success_timestamp_seconds{cluster="recent"}', values: 7200x600}
  - {series: 'kontiki_backup_last_success_timestamp_seconds{cluster="weekly"}', values: 6x600}
  - {series: 'kontiki_backup_overdue_at_timestamp_seconds{cluster="weekly"}', values: 612000x600}
  - {series: 'kontiki_backup_overdue_at_timestamp_seconds{cluster="overdue"}', values: 7200x600}
  - {series: 'kontiki_backup_snapshot_failing_hosts{cluster="full"}', values: 1x9}
  - {series: 'kontiki_backup_damaged{cluster="damaged"}', values: 1x9}
  - {series: 'kontiki_backup_suspended{cluster="restored"}', values: 1x9}
  promql_expr_test:
  - expr: count by (alertname, cluster) (ALERTS)
    eval_time: 10m
    exp_samples:
    - {value: 1, labels: '{alertname="KontikiBackupFailed",cluster="never"}'}
    - {value: 1, labels: '{alertname="KontikiBackupFailed",cluster="failed"}'}
    - {value: 1, labels: '{alertname="KontikiSnapshotFailed",cluster="full"}'}
    - {value: 1, labels: '{alertname="KontikiBackupDamaged",cluster="damaged"}'}
    - {value: 1, labels: '{alertname="KontikiBackupSuspended",cluster="restored"}'}
  - expr: count by (alertname, cluster) (ALERTS)
    eval_time: 49h
    exp_samples:
    - {value: 1, labels: '{alertname="KontikiBackupTooOld",cluster="recovered"}'}
    - {value: 1, labels: '{alertname="KontikiBackupOverdue",cluster="overdue"}'}
- name: volumes without a copy
  interval: 5m
  input_series:
  - {series: 'kontiki_backup_volume_without_copy{cluster="never",namespace="shop",persistentvolumeclaim="a"}', values: 1x620}
  - {series: 'kontiki_backup_volume_without_copy{cluster="never",namespace="shop",persistentvolumeclaim="b"}', values: 1x620}
  - {series: 'kontiki_backup_volume_without_copy{cluster="new",namespace="shop",persistentvolumeclaim="a"}', values: 1x280}
  - {series: 'kontiki_backup_volume_without_copy{cluster="nfs",namespace="shop",persistentvolumeclaim="a"}', values: 1x620}
  - {series: 'kontiki_backup_overdue_at_timestamp_seconds{cluster="new"}', values: 612000x620}
  - {series: 'kontiki_backup_overdue_at_timestamp_seconds{cluster="nfs"}', values: 612000x620}
  promql_expr_test:
  - {expr: ALERTS, eval_time: 2h, exp_samples: [{value: 1, labels: 'ALERTS{alertname="KontikiVolumeNotBackedUp",alertstate="firing",severity="warning",cluster="never"}'}]}
  - expr: count by (cluster) (ALERTS{alertname="KontikiVolumeNotBackedUp",alertstate="firing"})
    eval_time: 50h
    exp_samples: [{value: 1, labels: '{cluster="never"}'}, {value: 1, labels: '{cluster="nfs"}'}]
- name: datastore alarms
  interval: 5m
  input_series:
  - {series: 'kontiki_datastore_alarm_active{instance="a",type="NOSPACE"}', values: 0 1 0}
  - {series: 'kontiki_datastore_alarm_active{instance="b",type="NOSPACE"}', values: 0 1 0}
  - {series: 'kontiki_datastore_alarm_active{instance="a",type="CORRUPT"}', values: 0 0 1}
  promql_expr_test:
  - {expr: ALERTS, eval_time: 0m, exp_samples: []}
  - {expr: count by (alertname) (ALERTS), eval_time: 5m, exp_samples: [{value: 1, labels: '{alertname="KontikiDatastoreNoSpace"}'}]}
  - {expr: count by (alertname) (ALERTS), eval_time: 10m, exp_samples: [{value: 1, labels: '{alertname="KontikiDatastoreCorrupt"}'}]}
- name: log export, node connectivity and targets
  interval: 5m
  input_series:
  - {series: 'kontiki_log_export_failing{instance="n1"}', values: 1x9}
  - {series: 'kontiki_log_export_failing{instance="brief"}', values: 0 1 0 1 1}
  - {series: 'kontiki_log_export_dropped_lines_total{instance="n1",reason="rejected"}', values: 0 0 0 0 100}
  - {series: 'kontiki_log_export_dropped_files_total{instance="n2"}', values: 0 0 0 0 1}
  - {series: 'kontiki_log_export_dropped_lines_total{instance="earlier",reason="rejected"}', values: 100x9}
  - {series: 'up{job="kube-scheduler",instance="n1"}', values: 0x9}
  - {series: 'up{job="kube-scheduler",instance="n2"}', values: 1x9}
  - {series: 'up{job="other",instance="n3"}', values: 0x9}
  - {series: 'kontiki_node_reached{instance="n1",to="n2"}', values: 0x9}
  - {series: 'kontiki_node_reached{instance="brief",to="n2"}', values: 1 1 1 1 0}
  promql_expr_test:
  - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples:
    - {value: 1, labels: '{alertname="KontikiLogExportFailing",instance="n1"}'}
    - {value: 1, labels: '{alertname="KontikiLogExportDropping",instance="n1"}'}
    - {value: 1, labels: '{alertname="KontikiLogExportDropping",instance="n2"}'}
    - {value: 1, labels: '{alertname="KontikiControlPlaneComponentDown",instance="n1"}'}
    - {value: 1, labels: '{alertname="KontikiNodeUnreachable",instance="n1"}'}
