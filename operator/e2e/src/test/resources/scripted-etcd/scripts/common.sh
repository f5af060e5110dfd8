# shellcheck shell=sh disable=SC2034
# What the scripts of this chart share. The image has only etcd, etcdctl and busybox.
set -eu
data=$ETCD_DATA_DIR
removal_log=${data%/*}/member_removal.log
peer_url=$ETCD_INITIAL_ADVERTISE_PEER_URLS
own=${ETCD_ADVERTISE_CLIENT_URLS%%,*}
others=$(echo "$ETCD_INITIAL_CLUSTER" | busybox awk -v RS=, -F '[=:]' -v own="$ETCD_NAME" '$1 != own {printf "%s%s:%s:2379", n++ ? "," : "", $2, $3}')
password=${ETCD_ROOT_PASSWORD:-$(busybox cat "${ETCD_ROOT_PASSWORD_FILE:-/dev/null}")}

ask() { # endpoints, arguments of etcdctl
  etcdctl ${password:+"--user=root:$password"} --command-timeout=3s --endpoints "$@"
}
