# One etcd with its backup agent, and a check and repair of its data at each 'docker compose up'. See docs/guides/docker.md.
# Needs Compose 2.23.1, keyset.json, and .env with LODESTONE_IMAGE, REPOSITORY and the bucket's AWS_* variables.
x-lodestone: &lodestone
  image: ${LODESTONE_IMAGE:?}
  user: '0' # etcd's user; it must be able to read keyset.json
  env_file: .env
  configs: [{source: agent, target: /etc/lodestone/agent.yaml}]
  secrets: [keyset]

services:
  etcd:
    image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.5.30}
    command: [etcd]
    restart: unless-stopped
    depends_on: {repair: {condition: service_completed_successfully}}
    environment: &settings
      ETCD_DATA_DIR: /data/etcd
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd:2379
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    volumes: ['data:/data']

  repair:
    <<: *lodestone
    command: [recover, --if-needed, --installation=container]
    environment: *settings
    volumes: ['data:/data', 'spool:/var/lib/lodestone']

  agent:
    <<: *lodestone
    command: [backup, agent]
    restart: unless-stopped
    depends_on: [etcd]
    stop_grace_period: 1m
    volumes: ['spool:/var/lib/lodestone']

configs:
  agent:
    content: |
      spool-directory: /var/lib/lodestone
      clusters:
        default:
          source: {endpoints: 'http://etcd:2379'}
          repository: {address: '${REPOSITORY:?}', keyset: /run/secrets/keyset}
          keep: any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year
          schedules: {base: 'daily at 02:30', compact: every 10m, expire: 'daily at 04:00', drill: 'daily at 05:00', verify: 'sundays at 06:00'}

secrets:
  keyset: {file: keyset.json}

volumes:
  data:
  spool:
