#!/usr/bin/env bash
# Times `lodestone recover` up to the first linearizable read, beside a plain restore and etcd's own start: dev/bench/run recover ETCD_FOLDER NEW_FOLDER [keys [rounds]].
# ETCD_FOLDER has etcd and etcdctl. Needs root, since a real systemd runs the member in namespaces, and 6 GiB of disk.
set -euo pipefail
home=$(cd "$(dirname "$(readlink -f "$0")")/../../../../.." && pwd)
export AWS_EC2_METADATA_DISABLED=true PATH=$1:$PATH
folder=$(mkdir "$2" && cd "$2" && pwd) keys=${3:-780000} rounds=${4:-3}
"$home/lodestone" --version >&2

mkdir -p "$folder/root/etc/systemd/system"
cat >"$folder/root/etc/systemd/system/etcd.service" <<END
[Service]
Type=notify
ExecStart=$1/etcd --name m1 --data-dir /var/lib/etcd --quota-backend-bytes 8589934592 --log-level error \\
  --initial-cluster m1=http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380 \\
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
END
exec 3> >(exec bash "$home/dev/e2e/src/test/resources/systemd-machine" "$folder" bench --net)
machine=$!
until init=$(pgrep -x systemd -P "$(pgrep -d, -P $machine)" 2>/dev/null); do sleep 0.2; done
# The JDK fails to read its limits if the host has cgroups v1, which the machine does not see.
within() { LODESTONE_JAVA_OPTS=-XX:-UseContainerSupport nsenter --target="$init" --all "$@" 3>&-; }
until within systemctl start etcd 2>/dev/null; do sleep 0.2; done

# Values of 1 KiB, 120 in each transaction.
head -c $((keys * 768)) /dev/urandom | base64 -w 1024 | awk '{ print "put /key/" NR " " $0 }' |
  within split --lines 120 --filter '{ echo; cat; echo; echo; } | etcdctl txn >/dev/null'
within "$home/lodestone" backup snapshot --endpoints 127.0.0.1:2379 --repository "$folder/backup" >/dev/null
echo "$(($(stat -c %s "$folder/root/var/lib/etcd/member/snap/db") >> 20)) MiB"

lose_data() {
  within systemctl stop etcd
  rm -rf "$folder"/root/var/lib/{etcd,lodestone-recover}
  sync
}

seconds_until_read() { # command
  local begun=$EPOCHREALTIME running
  within "$@" &>>"$folder/commands.log" &
  running=$!
  until within etcdctl --dial-timeout 100ms --command-timeout 200ms get /key/1 2>/dev/null | grep -q key; do
    kill -0 $running 2>/dev/null || wait $running
    sleep 0.1
  done
  awk -v from="$begun" -v to="$EPOCHREALTIME" 'BEGIN { printf "%.1f", to - from }'
  wait $running
}

echo '| restore and start, s | recover, s |'
for _ in $(seq "$rounds"); do
  lose_data
  plain=$(seconds_until_read sh -c "'$home/lodestone' restore --repository '$folder/backup' --name m1 --data-dir /var/lib/etcd \
    --initial-cluster m1=http://127.0.0.1:2380 && systemctl start etcd")
  lose_data
  echo "| $plain | $(seconds_until_read "$home/lodestone" recover --repository "$folder/backup" --yes --no-agent) |"
done
exec 3>&-
wait $machine
