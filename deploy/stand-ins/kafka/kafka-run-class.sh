#!/bin/bash
# Runs a class of Kafka. Reads the variables that Kafka's own script of this name reads.
set -euo pipefail
logs=${LOG_DIR:-/opt/kafka/logs}
collector=${KAFKA_GC_LOG_OPTS:-}
name=kafka
while [[ $1 == -* ]]; do
  case $1 in
    -name) name=$2 && shift ;;
    -loggc) collector=${collector:-"-Xlog:gc*:file=$logs/$name-gc.log:time,tags:filecount=10,filesize=100M"} ;;
  esac
  shift
done
if [ -n "${KAFKA_LOG4J_OPTS-}" ]; then mkdir -p "$logs"; fi
jars=(/opt/kafka/libs/*)
# shellcheck disable=SC2086 # Options are several words.
exec java ${KAFKA_HEAP_OPTS:--Xmx256M} ${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseG1GC} $collector \
  ${KAFKA_JMX_OPTS:--Dcom.sun.management.jmxremote=true} "-Dkafka.logs.dir=$logs" \
  ${KAFKA_LOG4J_OPTS:--Dlog4j2.configurationFile=/opt/kafka/config/tools-log4j2.yaml} \
  -cp "$(IFS=: && echo "${jars[*]}")" ${KAFKA_OPTS:-} "$@"
