# One stage for each foreign image. A stand-in may lack what its original has, but never the reverse, because a test
# would then pass with something that users do not have. docs/dev/container-images.md lists the sources.

FROM debian:13-slim AS packages
RUN apt-get install --update -y --no-install-recommends busybox
COPY --chmod=755 busybox/take /usr/local/bin/
COPY busybox/applets /
RUN mkdir -p /out/bin /out/etc /out/home /out/root /out/usr/local/bin && mkdir -m 1777 /out/tmp \
  && take /usr/bin/busybox && mv /out/usr/bin/busybox /out/bin \
  && xargs -I@ ln -s busybox /out/bin/@ </applets \
  && printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/false >/out/etc/passwd \
  && printf '%s\n' root:x:0: nobody:x:65534: >/out/etc/group

# Stands for Alpine and for Prometheus's base image. Its C library is glibc, whereas Alpine has musl.
FROM scratch AS busybox
COPY --from=packages /out/ /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# apache/kafka is Alpine with bash, GNU coreutils and a JRE 21. Its grep, sed, awk and hostname are BusyBox's.
FROM packages AS kafka-packages
RUN apt-get install -y --no-install-recommends openjdk-21-jre-headless
# The compression libraries in Kafka's jars are linked to libdl, libpthread and librt.
RUN rm -r /out && take /usr/bin/bash $(dpkg -L coreutils | grep ^/usr/bin/) \
  && mkdir -p /out/bin /out/opt/java && mv /out/usr/bin/bash /out/bin \
  && find /usr/lib/jvm -xtype l -delete && cp -rL /usr/lib/jvm/java-21-openjdk-* /out/opt/java/openjdk \
  && take --libraries /out/opt/java/openjdk/bin/java /out/opt/java/openjdk/lib/server/libjvm.so \
    /out/opt/java/openjdk/lib/libzip.so /usr/lib/*/libdl.so.2 \
  && take /usr/lib/*/libdl.so.2 /usr/lib/*/libpthread.so.0 /usr/lib/*/librt.so.1

FROM busybox AS kafka-untrained
COPY --from=kafka-packages /out/ /
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:$PATH
COPY kafka/target/lib /opt/kafka/libs
COPY --chmod=755 kafka/run /etc/kafka/docker/
COPY kafka/server.properties kafka/log4j2.yaml kafka/tools-log4j2.yaml /etc/kafka/docker/
COPY kafka/server.properties kafka/log4j2.yaml kafka/tools-log4j2.yaml /opt/kafka/config/
COPY --chmod=755 kafka/kafka-run-class.sh kafka/kafka-server-start.sh /opt/kafka/bin/
COPY --chmod=755 kafka/tool /opt/kafka/bin/kafka-topics.sh
RUN echo appuser:x:1000:1000::/home/appuser:/bin/bash >>/etc/passwd && echo appuser:x:1000: >>/etc/group \
  && install -d -o appuser -g appuser /home/appuser /opt/kafka /mnt/shared/config \
  && install -d -o appuser -g root -m 775 /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets \
  && chown -R appuser:appuser /opt/kafka/config \
  && for name in acls broker-api-versions console-consumer console-producer metadata-quorum share-groups; do \
       ln -s kafka-topics.sh /opt/kafka/bin/kafka-$name.sh; \
     done \
  && printf '#!/bin/sh\nexec "$@"\n' >/__cacert_entrypoint.sh && chmod 755 /__cacert_entrypoint.sh
USER appuser

# Like the original, the image has an archive of classes, which saves some seconds of each start.
FROM kafka-untrained AS kafka-trained
COPY --chmod=755 kafka/train /
RUN /train /tmp/kafka.jsa

FROM kafka-untrained AS kafka
COPY --from=kafka-trained /tmp/kafka.jsa /opt/kafka/
EXPOSE 9092
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
ENTRYPOINT ["/__cacert_entrypoint.sh"]
CMD ["/etc/kafka/docker/run"]

FROM packages AS prometheus-packages
COPY target/prometheus target/promtool /programs/
RUN rm -r /out && take --libraries /programs/* && cp -r /programs /out/bin

FROM busybox AS prometheus
COPY --from=prometheus-packages /out/ /
RUN install -d -o nobody -g nobody /etc/prometheus && install -d -o nobody -g nobody -m 775 /prometheus
USER nobody
EXPOSE 9090
VOLUME /prometheus
WORKDIR /prometheus
ENTRYPOINT ["/bin/prometheus"]
CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]

# Debian has no Grafana. This stand-in only answers the health check and asks for the password.
FROM busybox AS grafana
ENV GF_PATHS_DATA=/var/lib/grafana GF_PATHS_HOME=/usr/share/grafana GF_PATHS_PROVISIONING=/etc/grafana/provisioning
COPY --chmod=755 grafana/run.sh /
WORKDIR $GF_PATHS_HOME
RUN echo grafana:x:472:0::/home/grafana:/bin/false >>/etc/passwd \
  && install -d -o 472 -g 0 -m 777 $GF_PATHS_DATA $GF_PATHS_PROVISIONING
USER 472
EXPOSE 3000
ENTRYPOINT ["/run.sh"]

FROM debian:13-slim AS haproxy-packages
RUN apt-get install --update -y --no-install-recommends haproxy
COPY --chmod=755 busybox/take /usr/local/bin/
RUN take --libraries /usr/sbin/haproxy && install -D -t /out/usr/local/sbin /usr/sbin/haproxy && cp -a /out/lib /out/usr \
  && rm -r /out/lib /out/lib64

# The original is debian:13-slim too, so it has bash, but neither curl nor wget.
FROM debian:13-slim AS haproxy
COPY --from=haproxy-packages /out/ /
COPY --chmod=755 haproxy/docker-entrypoint.sh /usr/local/bin/
RUN echo haproxy:x:99:99::/var/lib/haproxy:/bin/sh >>/etc/passwd && echo haproxy:x:99: >>/etc/group \
  && install -d -o haproxy -g haproxy /var/lib/haproxy && mkdir -p /usr/local/etc/haproxy && haproxy -v
USER haproxy
WORKDIR /var/lib/haproxy
STOPSIGNAL SIGUSR1
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["haproxy", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]

# The last two have no entry point, because s3-vault.yaml replaces it.
FROM busybox AS seaweedfs
COPY target/weed /usr/bin/
# The image's own setting overrides the directory that "weed server -dir" names.
RUN echo seaweed:x:1000:1000::/home/seaweed:/bin/sh >>/etc/passwd && echo seaweed:x:1000: >>/etc/group \
  && install -d -o seaweed -g seaweed /data /data/filerldb2 /etc/seaweedfs \
  && printf '%s\n' '[leveldb2]' 'dir = "/data/filerldb2"' 'enabled = true' >/etc/seaweedfs/filer.toml
VOLUME /data
WORKDIR /data

FROM busybox AS vault
COPY target/vault /bin/
RUN echo vault:x:100:1000::/home/vault:/bin/false >>/etc/passwd && echo vault:x:1000: >>/etc/group \
  && install -d -o vault -g vault /home/vault /vault /vault/config /vault/file /vault/logs
USER vault
EXPOSE 8200
VOLUME ["/vault/file", "/vault/logs"]
