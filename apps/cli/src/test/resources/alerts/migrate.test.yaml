rule_files: [RULES]
evaluation_interval: 1m
tests:
  - name: the run is gone
    interval: 1m
    input_series:
      - {series: 'lodestone_migrate_phase{phase="steady",instance="a"}', values: '1x10 stale'}
    alert_rule_test:
      - {eval_time: 9m, alertname: EtcdMigrationEnded}
      - eval_time: 20m
        alertname: EtcdMigrationEnded
        exp_alerts: [{exp_labels: {severity: warning}}]
  - name: trouble
    interval: 1m
    input_series:
      - {series: 'lodestone_migrate_phase{phase="drain",instance="a"}', values: '1x60'}
      - {series: 'lodestone_migrate_phase{phase="steady",instance="b"}', values: '1x60'}
      - {series: 'lodestone_migrate_writers_waited_seconds{instance="a"}', values: '60x60'}
      - {series: 'lodestone_migrate_falling_behind{instance="a"}', values: '1x60'}
      - {series: 'lodestone_migrate_spool_bytes{instance="a"}', values: '5000000000x60'}
      - {series: 'lodestone_migrate_measured_timestamp_seconds{instance="b"}', values: '0x60'}
      - {series: 'lodestone_migrate_failures_total{instance="a"}', values: '1x60'}
      - {series: 'lodestone_migrate_proved{instance="a"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: EtcdMigrationHoldsWriters
        exp_alerts: [{exp_labels: {severity: critical, instance: a}}]
      - eval_time: 20m
        alertname: EtcdMigrationFallsBehind
        exp_alerts: [{exp_labels: {severity: warning, instance: a}}]
      - eval_time: 20m
        alertname: EtcdMigrationSpoolLarge
        exp_alerts: [{exp_labels: {severity: warning, instance: a}}]
      - eval_time: 20m
        alertname: EtcdMigrationStuck
        exp_alerts: [{exp_labels: {severity: warning, instance: b}}]
      - eval_time: 20m
        alertname: EtcdMigrationFailed
        exp_alerts: [{exp_labels: {severity: warning, instance: a}}]
