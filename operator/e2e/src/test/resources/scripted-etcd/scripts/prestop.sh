# shellcheck shell=sh source-path=SCRIPTDIR
# Takes the member out of its cluster whenever its pod stops.
# shellcheck source=common.sh
. "${0%/*}/common.sh"
ask "$others" member remove "$(busybox cat "$data/member_id")" >"$removal_log"
