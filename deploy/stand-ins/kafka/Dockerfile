# A broker out of Maven's jars in the layout of apache/kafka: the same places, user, port and environment.
FROM eclipse-temurin:25.0.5_8-jre-noble AS program
RUN useradd --uid 1000 --create-home appuser \
  && mkdir -p /opt/kafka/config /opt/kafka/bin /opt/kafka/logs /var/lib/kafka/data /mnt/shared/config /etc/kafka/secrets \
  && chown -R appuser /opt/kafka/config /opt/kafka/logs /var/lib/kafka /mnt/shared /etc/kafka/secrets
COPY target/lib /opt/kafka/libs
COPY --chmod=755 run train /etc/kafka/docker/
COPY server.properties log4j2.yaml tools-log4j2.yaml /etc/kafka/docker/
COPY --chmod=755 tool kafka-run-class.sh kafka-server-start.sh /opt/kafka/bin/
RUN printf -- '-cp %s\n' "$(echo /opt/kafka/libs/*.jar | tr ' ' :)" >/opt/kafka/classpath.args \
  && cd /opt/kafka/bin \
  && for name in acls broker-api-versions console-consumer console-producer metadata-quorum share-groups topics; do \
       ln -s tool kafka-$name.sh; \
     done

# The shared archive of classes saves some seconds of each start.
FROM program AS trained
USER appuser
RUN /etc/kafka/docker/train /tmp/kafka.jsa

FROM program
COPY --from=trained /tmp/kafka.jsa /opt/kafka/kafka.jsa
USER appuser
EXPOSE 9092
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
CMD ["/etc/kafka/docker/run"]
