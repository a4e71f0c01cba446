# Two images, built from the sources. They share all layers but the last, so a machine stores the program only once.
FROM maven:3.9.11-eclipse-temurin-25 AS build
WORKDIR /sealift
COPY . .
RUN --mount=type=cache,target=/root/.m2,sharing=locked mvn -Pfull -pl app -am -Dmaven.test.skip=true package

FROM eclipse-temurin:25.0.5_8-jre-noble AS program
# Health checks use curl. Without it, no container would ever be healthy.
RUN curl --version >/dev/null
# qemu-img converts disk files. Its sandbox, bwrap, works only in containers that may create namespaces.
RUN { command -v qemu-img && command -v bwrap; } >/dev/null \
  || { apt-get update && apt-get install -y --no-install-recommends bubblewrap qemu-utils && rm -rf /var/lib/apt/lists/*; }
COPY --from=build /sealift/app/target/lib/*.jar /opt/sealift/lib/
COPY --from=build /sealift/app/target/bom.json /opt/sealift/
COPY --chmod=644 LICENSE deploy/dist/THIRD-PARTY.txt deploy/images/java.args /opt/sealift/
COPY --chmod=755 deploy/images/sealift /usr/local/bin/sealift
# File names are UTF-8. The program recognizes a full disk by the system's message, which must be English.
ENV LANG=C.UTF-8 LC_ALL=C.UTF-8
# In a fixed order, because a class archive is valid only for the class path of its creation.
RUN printf -- '-cp %s\n' "$(echo /opt/sealift/lib/*.jar | tr ' ' :)" >>/opt/sealift/java.args
RUN java @/opt/sealift/java.args io.sealift.app.BillOfMaterials runtime /opt/sealift/THIRD-PARTY.txt /opt/sealift/bom.json

# A cluster that copies an image loads most classes of all roles.
FROM program AS trained
USER 1000:1000
RUN JVM_OPTIONS="-XX:ArchiveClassesAtExit=/tmp/sealift.jsa -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m" sealift demo --size 64MiB >/tmp/demo.log 2>&1 \
  || { tail -n 20 /tmp/demo.log; exit 1; }

FROM program AS shared
COPY --from=trained /tmp/sealift.jsa /opt/sealift/sealift.jsa
# Not earlier, because the training creates the archive.
RUN echo '-XX:SharedArchiveFile=/opt/sealift/sealift.jsa' >>/opt/sealift/java.args
# The brokers' image uses the same user, so that brokers can read the files that the set-up creates for them.
# A new volume gets the owner of the directory that it is mounted on, and a copy of its contents. Docker fails if
# two containers make that copy at once. So only "authority" has contents, which init-certificates mounts first.
RUN install -d -o 1000 -g 1000 -m 700 /var/lib/sealift /var/lib/sealift/coordinator /var/lib/sealift/store /var/lib/sealift/keys /var/lib/sealift/audit \
  && install -d -o 1000 -g 1000 -m 755 /var/lib/sealift/authority /var/lib/sealift/tls /var/lib/sealift/authority/monitor /var/lib/sealift/authority/producer
USER 1000:1000
WORKDIR /var/lib/sealift
ENTRYPOINT ["sealift"]

FROM shared AS coordinator
EXPOSE 8080 9104
CMD ["coordinator"]

FROM shared AS region-agent
EXPOSE 9101 9102 9103
CMD ["region-agent"]
