groups:
- name: kontiki
  rules:
  - alert: KontikiCertificateExpiresSoon
    expr: min by (cluster, machine, set, name) (kontiki_certificate_end_timestamp_seconds) - time() < 30 * 86400 >= 7 * 86400
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: A certificate or CA expires in less than 30 days.
      description: >-
        {{ $labels.set }}/{{ $labels.name }} on {{ $labels.machine }} expires in {{ $value | humanizeDuration }}.
        Run 'kontiki pki list' there, then renew the certificate or rotate the CA.
  - alert: KontikiCertificateExpiresSoon
    expr: min by (cluster, machine, set, name) (kontiki_certificate_end_timestamp_seconds) - time() < 7 * 86400
    labels:
      severity: critical
    annotations:
      summary: A certificate or CA expires in less than 7 days, or has expired.
      description: >-
        {{ $labels.set }}/{{ $labels.name }} on {{ $labels.machine }} expires in {{ $value | humanizeDuration }}.
        Run 'kontiki pki list' there, then renew the certificate or rotate the CA.
  - alert: KontikiBackupFailed
    expr: |
      max by (cluster) (kontiki_backup_last_failure_timestamp_seconds)
      unless
      max by (cluster) (kontiki_backup_last_failure_timestamp_seconds) <= max by (cluster) (kontiki_backup_last_success_timestamp_seconds)
    labels:
      severity: warning
    annotations:
      summary: The last backup failed.
      description: "A backup failed at {{ $value | humanizeTimestamp }}. 'kontiki status' shows why."
  - alert: KontikiBackupOverdue
    expr: time() > max by (cluster) (kontiki_backup_overdue_at_timestamp_seconds)
    labels:
      severity: warning
    annotations:
      summary: A scheduled backup has not finished in time.
      description: Run 'kontiki backup create' on a control plane to see why.
  - alert: KontikiBackupDamaged
    expr: max by (cluster) (kontiki_backup_damaged) == 1
    labels:
      severity: critical
    annotations:
      summary: A check of the stored backups failed.
      description: Run 'kontiki backup verify' on a control plane. If it fails too, configure a new destination.
  - alert: KontikiBackupSuspended
    expr: max by (cluster) (kontiki_backup_suspended) == 1
    labels:
      severity: warning
    annotations:
      summary: The cluster has taken no scheduled backup since it was restored.
      description: Check the settings with 'kontiki backup configure', and then add --resume.
  - alert: KontikiSnapshotFailed
    expr: max by (cluster) (kontiki_backup_snapshot_failing_hosts) > 0
    labels:
      severity: warning
    annotations:
      summary: The last local snapshot of a control plane failed.
      description: "'kontiki status' on a control plane shows where and why."
  - alert: KontikiBackupTooOld
    expr: |
      time() - max by (cluster) (kontiki_backup_last_success_timestamp_seconds) > 2 * 86400
      unless max by (cluster) (kontiki_backup_overdue_at_timestamp_seconds)
    labels:
      severity: warning
    annotations:
      summary: No backup has succeeded for two days.
      description: The last backup is {{ $value | humanizeDuration }} old. Check the timer that runs 'kontiki backup create'.
  - alert: KontikiVolumeNotBackedUp
    expr: |
      count by (cluster) (
        max by (cluster, namespace, persistentvolumeclaim) (kontiki_backup_volume_without_copy)
        unless on (cluster, namespace, persistentvolumeclaim) (
          (kontiki_backup_volume_without_copy and on (cluster) kontiki_backup_overdue_at_timestamp_seconds)
          unless on (cluster, namespace, persistentvolumeclaim) kontiki_backup_volume_without_copy offset 2d
        )
      )
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: Volumes have no copy in any backup.
      description: "{{ $value }} PVCs have no copy. 'kontiki ctl problems -A' lists them, and says what to do."
  - alert: KontikiDatastoreNoSpace
    expr: max by (cluster) (kontiki_datastore_alarm_active{type="NOSPACE"}) == 1
    labels:
      severity: critical
    annotations:
      summary: The datastore rejects writes because its disk or quota is full.
      description: Free some space. If the quota was exceeded, then run 'kontiki kv alarm disarm'.
  - alert: KontikiDatastoreCorrupt
    expr: max by (cluster) (kontiki_datastore_alarm_active{type="CORRUPT"}) == 1
    labels:
      severity: critical
    annotations:
      summary: The data of a datastore member differs from that of the others.
      description: Run 'kontiki kv alarm list' to find the member, then replace it.
  - alert: KontikiControlPlaneComponentDown
    expr: max by (cluster, job, instance) (up{job=~"apiserver|etcd|kube-controller-manager|kube-scheduler"}) == 0
    for: 5m
    labels:
      severity: critical
    annotations:
      summary: A control plane component does not respond.
      description: Prometheus cannot scrape {{ $labels.job }} at {{ $labels.instance }}. Run 'kontiki status' on that host.
  - alert: KontikiLogExportFailing
    expr: max by (cluster, instance) (kontiki_log_export_failing) == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: A node cannot export container logs.
      description: Node {{ $labels.instance }} has failed to export logs for 15 minutes. Its event LogExportFailed has the cause.
  - alert: KontikiLogExportDropping
    expr: |
      sum by (cluster, instance) (increase(kontiki_log_export_dropped_lines_total[15m])) > 0
      or
      sum by (cluster, instance) (increase(kontiki_log_export_dropped_files_total[15m])) > 0
    labels:
      severity: warning
    annotations:
      summary: A node dropped container logs instead of exporting them.
      description: Node {{ $labels.instance }} dropped logs in the last 15 minutes. Its event LogExportDropped has the cause.
  - alert: KontikiNodeUnreachable
    expr: max by (cluster, instance, to) (kontiki_node_reached) == 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: A node cannot reach another node over the pod network.
      description: Node {{ $labels.instance }} cannot reach {{ $labels.to }}. Run 'kontiki status --network'.
