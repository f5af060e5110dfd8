rule_files: [RULES]
evaluation_interval: 1m
tests:
  - name: both are gone, one after the other
    interval: 1m
    input_series:
      - {series: 'lodestone_replica_staleness_seconds{job="r",instance="a"}', values: '0.1x10 stale'}
      - {series: 'lodestone_replica_staleness_seconds{job="r",instance="b"}', values: '0.1x30 stale'}
      - {series: 'up{job="r",instance="a"}', values: '1x10 0x60'}
      - {series: 'up{job="r",instance="b"}', values: '1x30 0x60'}
    alert_rule_test:
      - {eval_time: 9m, alertname: EtcdReplicaInstanceDown}
      - {eval_time: 20m, alertname: EtcdReplicaDown}
      - eval_time: 20m
        alertname: EtcdReplicaInstanceDown
        exp_alerts: [{exp_labels: {severity: warning, job: r, instance: a}}]
      - eval_time: 40m
        alertname: EtcdReplicaDown
        exp_alerts: [{exp_labels: {severity: warning}}]
  - name: trouble
    interval: 1m
    input_series:
      - {series: 'lodestone_replica_staleness_seconds{instance="a"}', values: '60x60'}
      - {series: 'lodestone_replica_fault{instance="a"}', values: '1x60'}
      - {series: 'lodestone_replica_differences_total{instance="a"}', values: '0x10 1x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: EtcdReplicaStale
        exp_alerts: [{exp_labels: {severity: warning, instance: a}}]
      - eval_time: 20m
        alertname: EtcdReplicaNeedsAPerson
        exp_alerts: [{exp_labels: {severity: critical, instance: a}}]
      - eval_time: 20m
        alertname: EtcdReplicaDiffers
        exp_alerts: [{exp_labels: {severity: critical, instance: a}}]
  - name: not compared for a day
    interval: 1h
    input_series:
      - {series: 'lodestone_replica_proved_revision{instance="a"}', values: '7x40'}
      - {series: 'lodestone_replica_proved_timestamp_seconds{instance="a"}', values: '3600x40'}
    alert_rule_test:
      - {eval_time: 20h, alertname: EtcdReplicaUnproved}
      - eval_time: 30h
        alertname: EtcdReplicaUnproved
        exp_alerts: [{exp_labels: {severity: warning, instance: a}}]
