# Two images, built from the sources. They share all layers but the last, so a machine stores the program only once.
# Packages come before sources, so that a change of the sources installs nothing again.
FROM debian:13-slim AS java
# File names are UTF-8. The program recognizes a full disk by the system's message, which must be English.
ENV LANG=C.UTF-8 LC_ALL=C.UTF-8
ARG DEBIAN_FRONTEND=noninteractive
RUN apt-get install --update -y --no-install-recommends ca-certificates openjdk-25-jre-headless && apt-get dist-clean

FROM java AS build
ARG DEBIAN_FRONTEND=noninteractive
RUN apt-get install --update -y --no-install-recommends maven openjdk-25-jdk-headless && apt-get dist-clean
WORKDIR /sealift
COPY . .
RUN --mount=type=cache,target=/root/.m2,sharing=locked \
  maven=$(build/maven) && "$maven/mvn" -Pfull -pl app -am -Dmaven.test.skip=true package

FROM java AS program
ARG DEBIAN_FRONTEND=noninteractive
# curl, hostname:  the health checks
# openssh-client:  ssh-keygen signs versions with a publisher's key
# qemu-utils:      qemu-img converts disk files
# bubblewrap:      the sandbox of qemu-img in containers that may create namespaces; others use Landlock
# util-linux:      setpriv and prlimit, for that sandbox and for the command line's container; flock
# The scripts also use bash, coreutils, findutils, grep, sed and Perl, which are essential packages of every Debian.
RUN apt-get install --update -y --no-install-recommends bubblewrap curl hostname openssh-client qemu-utils util-linux \
  && apt-get dist-clean
COPY --from=build /sealift/app/target/lib/*.jar /opt/sealift/lib/
COPY --from=build /sealift/app/target/bom.json /opt/sealift/
COPY --chmod=644 LICENSE deploy/dist/THIRD-PARTY.txt deploy/images/java.args /opt/sealift/
COPY --chmod=755 deploy/images/sealift /usr/local/bin/sealift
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
# The brokers' image uses the same ID, so that brokers can read the files that the set-up creates for them.
# ssh-keygen refuses a user without a name. The name "sealift" would make root's commands act as in the Debian package.
RUN useradd --uid 1000 --user-group --create-home app
# A new volume gets the owner of the directory that it is mounted on, and a copy of its contents. Docker fails if
# two containers make that copy at once. So only "authority" and "site" have contents, which init-certificates and
# "join" mount first.
# Each volume of init-certificates needs its directory here. Otherwise the volume belongs to root until Docker creates
# another container that mounts it.
WORKDIR /var/lib/sealift
RUN install -d -o 1000 -g 1000 -m 700 . coordinator store keys password audit site site/key-ring \
  && install -d -o 1000 -g 1000 -m 755 tls authority \
  && cd authority \
  && install -d -o 1000 -g 1000 -m 755 admin broker-1 broker-2 broker-3 coordinator monitor producer \
    agent-north agent-south agent-west
USER 1000:1000
ENTRYPOINT ["sealift"]

FROM shared AS coordinator
EXPOSE 8080 9104
CMD ["coordinator"]

FROM shared AS region-agent
EXPOSE 9101 9102 9103
CMD ["region-agent"]
