#!/bin/sh
# Like the original, runs HAProxy in the foreground with a master process. Any other command runs unchanged.
case $1 in
  haproxy) shift ;;
  -*) ;;
  *) exec "$@" ;;
esac
exec haproxy -W -db "$@"
