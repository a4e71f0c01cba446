# There is no Grafana in Debian: this only takes its place, port and health check, so that the rest of the
# compose file can be tried. It shows nothing.
FROM eclipse-temurin:25.0.5_8-jre-noble
RUN useradd --uid 472 grafana \
  && mkdir -p /srv/api /var/lib/grafana \
  && chown 472 /var/lib/grafana \
  && echo '{"standIn": true}' >/srv/api/health \
  && echo 'A stand-in without dashboards: the image of Grafana could not be pulled.' >/srv/index.html
USER 472
EXPOSE 3000
ENTRYPOINT ["busybox", "httpd", "-f", "-p", "3000", "-h", "/srv"]
