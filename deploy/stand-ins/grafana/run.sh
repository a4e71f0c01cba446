#!/bin/sh
# Fails where Grafana could not write its database or the sockets of its plugins, or read a password. Otherwise it
# answers the health check, and /api/search for those whom Grafana would let in.
set -eu
for directory in "$GF_PATHS_DATA" /tmp; do
  [ -w "$directory" ] || { echo "$directory is not writable" >&2; exit 1; }
done

# A setting can name a file, as $__file{PATH}.
expand() {
  case $1 in
    \$__file\{*\}) file=${1#*\{} && cat "${file%\}}" ;;
    *) echo "$1" ;;
  esac
}
password=$(expand "${GF_SECURITY_ADMIN_PASSWORD:-admin}")
expand "${SEALIFT_PROMETHEUS_PASSWORD-}" >/dev/null

# Grafana creates its administrator only in a database without users.
users=$GF_PATHS_DATA/users
if [ ! -s "$users" ] && [ "${GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION-}" != true ]; then
  echo "/api/search:admin:$password" >"$users"
fi
if [ "${GF_AUTH_ANONYMOUS_ENABLED-}" = true ]; then users=/dev/null; fi

pages=$(mktemp -d)
mkdir "$pages/api"
echo '{"standIn": true}' >"$pages/api/health"
echo '[]' >"$pages/api/search"
echo 'A stand-in without dashboards: the image of Grafana could not be pulled.' >"$pages/index.html"
busybox httpd -f -p "${GF_SERVER_HTTP_ADDR:+$GF_SERVER_HTTP_ADDR:}3000" -c "$users" -h "$pages" &
# The first process of a container ignores signals that it does not handle.
trap 'exit 0' TERM
wait $!
