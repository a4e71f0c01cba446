#!/bin/sh
# Fails where Grafana could not write its database or the sockets of its plugins. Otherwise answers the health check.
set -eu
for directory in "$GF_PATHS_DATA" /tmp; do
  [ -w "$directory" ] || { echo "$directory is not writable" >&2; exit 1; }
done
busybox httpd -f -p 3000 -h "$GF_PATHS_HOME/public" &
# The first process of a container ignores signals that it does not handle.
trap 'exit 0' TERM
wait $!
