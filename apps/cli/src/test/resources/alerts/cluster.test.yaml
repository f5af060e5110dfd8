rule_files: [RULES]
evaluation_interval: 1m
tests:
  - name: one member ends, then a second, then all
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd",instance="a"}', values: '1x10 stale'}
      - {series: 'etcd_server_has_leader{job="etcd",instance="b"}', values: '1x30 stale'}
      - {series: 'etcd_server_has_leader{job="etcd",instance="c"}', values: '1x30 0x20 stale'}
      - {series: 'up{job="etcd",instance="a"}', values: '1x10 0x90'}
      - {series: 'up{job="etcd",instance="b"}', values: '1x30 0x90'}
      - {series: 'up{job="etcd",instance="c"}', values: '1x50 0x90'}
    alert_rule_test:
      - {eval_time: 9m, alertname: EtcdMemberDown}
      - {eval_time: 20m, alertname: EtcdQuorumLost}
      - {eval_time: 20m, alertname: EtcdMemberWithoutLeader}
      - eval_time: 20m
        alertname: EtcdMemberDown
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 40m
        alertname: EtcdQuorumLost
        exp_alerts: [{exp_labels: {severity: critical, job: etcd}}]
      - eval_time: 40m
        alertname: EtcdMemberWithoutLeader
        exp_alerts: [{exp_labels: {severity: critical, job: etcd, instance: c}}]
      - {eval_time: 40m, alertname: EtcdClusterGone}
      - eval_time: 70m
        alertname: EtcdClusterGone
        exp_alerts: [{exp_labels: {severity: critical}}]
  - name: trouble
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd",instance="a"}', values: '1x300'}
      - {series: 'etcd_server_leader_changes_seen_total{job="etcd",instance="a"}', values: '0+1x300'}
      - {series: 'etcd_server_proposals_failed_total{job="etcd",instance="a"}', values: '0+1x300'}
      - {series: 'etcd_server_proposals_applied_total{job="etcd",instance="a"}', values: '100x300'}
      - {series: 'etcd_server_proposals_applied_total{job="etcd",instance="b"}', values: '9000x300'}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd",instance="a"}', values: '900+1x300'}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd",instance="a"}', values: '1000x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd",instance="a",le="0.256"}', values: '0x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd",instance="a",le="1.024"}', values: '0+60x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd",instance="a",le="+Inf"}', values: '0+60x300'}
      - {series: 'process_open_fds{job="etcd",instance="a"}', values: '90x300'}
      - {series: 'process_max_fds{job="etcd",instance="a"}', values: '100x300'}
    alert_rule_test:
      - eval_time: 1h
        alertname: EtcdLeaderChangesOften
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdProposalsFail
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdMemberBehind
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdDatabaseNearQuota
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdDatabaseFullSoon
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdDiskSlow
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
      - eval_time: 1h
        alertname: EtcdFileDescriptorsRunOut
        exp_alerts: [{exp_labels: {severity: warning, job: etcd, instance: a}}]
