# An agent's settings. 'lodestone backup agent --config agent.yaml --check' says whether they hold; docs/guides/backup-agent.md explains them.

listen: 127.0.0.1:9379                  # /metrics and /health
spool-directory: /var/lib/lodestone     # snapshots and backlogs, meanwhile

# Holds for every cluster that does not say otherwise.
defaults:
  repository:
    address: s3://backups/etcd?region=eu-central-1
    access-key-file: /etc/lodestone/s3-access-key
    secret-key-file: /etc/lodestone/s3-secret-key
    keyset: /etc/lodestone/keyset.json  # from 'lodestone backup keygen'; keep a copy elsewhere
  source:
    cacert: /etc/lodestone/etcd-ca.pem
    user: root
    password-file: /etc/lodestone/etcd-password
  copy-to: {address: "s3://backups-elsewhere/etcd?region=eu-west-1", access-key-file: /etc/lodestone/s3-access-key, secret-key-file: /etc/lodestone/s3-secret-key}
  time-zone: Europe/Berlin
  keep: any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year
  schedules:                            # seconds minutes hours day-of-month month day-of-week
    base: 0 30 2 * * ?
    compact: 0 0/10 * * * ?
    expire: 0 0 4 * * ?
    drill: 0 0 6 * * ?
    copy: 0 30 * * * ?
    inspect: 0 15 * * * ?
    verify:
      cron: 0 0 5 ? * SUN
      missed: skip

clusters:
  prod:
    source:
      endpoints: [https://10.0.0.1:2379, https://10.0.0.2:2379, https://10.0.0.3:2379]
    flush-interval: 500ms
    quota-bytes: 8 GiB                  # the members' --quota-backend-bytes
  staging:
    source:
      endpoints: https://10.1.0.1:2379
    idle-interval: 1m
    keep: any point for 2 d
    schedules:
      verify: never
      defragment: 0 0 3 ? * SAT
