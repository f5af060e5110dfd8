# shellcheck shell=sh source-path=SCRIPTDIR
# Decides from the volume and the other members whether to found, join, erase or just start.
# shellcheck source=common.sh
. "${0%/*}/common.sh"

listed_id() { # endpoints; finds the member only by its exact peer URL
  ask "$1" member list | busybox awk -F ', ' -v url="$peer_url" '$4 == url {print $1}'
}

others_have_quorum() {
  size=$(echo "$ETCD_INITIAL_CLUSTER" | busybox awk -F, '{print NF}')
  [ "$(ask "$others" endpoint health 2>&1 | busybox grep -c 'is healthy')" -ge $(((size + 1) / 2)) ]
}

is_founder() {
  if [ "$BEHAVIOR" = 8 ]; then
    [ "$ETCD_INITIAL_CLUSTER_STATE" = new ]
  else
    # A founder that is late is listed without client URLs.
    ! ask "$others" member list >/tmp/members || busybox grep -qF "$ETCD_NAME, $peer_url, ," /tmp/members
  fi
}

join_without_data() {
  echo 'erasing the data directory, and joining as a new member'
  busybox rm -rf "$data"
  busybox mkdir -m 700 "$data"
  if [ "$BEHAVIOR" != 8 ]; then
    for id in $(listed_id "$others"); do ask "$others" member remove "$id"; done
  fi
  until ask "$others" member add "$ETCD_NAME" --peer-urls "$peer_url" >/tmp/added; do busybox sleep 1; done
  busybox sed -n 's/^ETCD_/export &/p' /tmp/added >"$data/new_member_envs"
  record_id &
}

record_id() {
  [ "$BEHAVIOR" = 8 ] || return 0
  until id=$(listed_id "$own") && [ -n "$id" ]; do busybox sleep 1; done
  echo "$id" >"$data/member_id"
}

enable_login() {
  until ask "$own" endpoint health; do busybox sleep 1; done
  until ask "$own" auth status | busybox grep -q true; do
    ask "$own" user add "root:$password" || busybox sleep 1
    ask "$own" user grant-role root root || continue
    ask "$own" auth enable || continue
  done
}

passes_trial_start() {
  rejected='permanently removed|ID mismatch|"level":"(fatal|panic)"'
  : >/tmp/trial
  etcd >>/tmp/trial 2>&1 &
  until busybox grep -qE "established TCP streaming|$rejected" /tmp/trial; do busybox sleep 0.3; done
  kill $! || :
  wait $! || :
  ! busybox grep -qE "$rejected" /tmp/trial
}

if [ -z "$(busybox ls -A "$data" 2>/dev/null)" ]; then # any file counts as data
  if [ -z "$others" ] || is_founder; then
    record_id &
    if [ -n "$password" ] && [ "${ETCD_NAME##*-}" = 0 ]; then enable_login & fi
  else
    join_without_data
  fi
elif [ -z "$others" ]; then
  echo 'starting the only member'
elif ! others_have_quorum; then
  if [ "$ETCD_DISASTER_RECOVERY" = yes ]; then
    echo 'no quorum: going back to the last snapshot, which is empty'
    busybox rm -rf "$data"
    export ETCD_INITIAL_CLUSTER_STATE=new
  fi
elif [ "$BEHAVIOR" != 8 ]; then
  passes_trial_start || join_without_data
elif busybox grep -qs removed "$removal_log"; then
  busybox rm "$removal_log"
  join_without_data
elif [ -f "$data/member_id" ]; then
  ask "$others" member update "$(busybox cat "$data/member_id")" --peer-urls "$peer_url"
fi

# shellcheck source=/dev/null
[ ! -f "$data/new_member_envs" ] || . "$data/new_member_envs"
unset ETCD_ROOT_PASSWORD
exec etcd
