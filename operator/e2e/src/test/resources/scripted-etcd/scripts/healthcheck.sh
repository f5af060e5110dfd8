# shellcheck shell=sh source-path=SCRIPTDIR
# Fails on a wrong password, and on any alarm.
# shellcheck source=common.sh
. "${0%/*}/common.sh"
ask "$own" endpoint health
