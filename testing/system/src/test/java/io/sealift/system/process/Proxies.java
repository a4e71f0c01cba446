package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** Real HTTP proxies, each on its own machine of a {@link SiteNetwork}. */
final class Proxies implements AutoCloseable {
  static final String SQUID = "squid";
  static final String NGINX = "nginx";
  static final String PASSWORD = "open-sesame";

  /** On this port, nginx does not pass on the header that asks for a WebSocket. */
  static final int PORT_WITHOUT_WEBSOCKETS = 8443;

  private final SiteNetwork network;
  private final List<SealiftProcess> processes = new ArrayList<>();

  Proxies(SiteNetwork network) {
    this.network = network;
  }

  /**
   * Starts a company's proxy, which wants a password and connects only to port 443.
   *
   * @return the variables that its clients need
   */
  Map<String, String> startSquid() throws IOException {
    requirePrograms("squid", "openssl");
    Path directory = addMachine(SQUID);
    Files.writeString(
        directory.resolve("users"),
        "shop:" + Shell.run(Map.of(), "openssl", "passwd", "-apr1", PASSWORD));
    Files.writeString(
        directory.resolve("squid.conf"),
"""
http_port 3128
auth_param basic program /usr/lib/squid/basic_ncsa_auth %s/users
acl users proxy_auth REQUIRED
acl https port 443
http_access deny !users
http_access allow CONNECT https
http_access deny all
visible_hostname squid
pid_filename none
access_log none
cache_log /dev/null
netdb_filename none
pinger_enable off
max_filedescriptors 1024
shutdown_lifetime 0 seconds
"""
            .formatted(directory));
    // As root, Squid would change to a user who cannot read the test's files. The name keeps its
    // shared memory apart from that of other Squids.
    start(SQUID, 3128, "unshare --map-user=1 --map-group=1 squid -N -d1 -f squid.conf -n test$$");
    return Map.of(
        "HTTPS_PROXY", "http://shop:%s@%s:3128".formatted(PASSWORD, network.address(SQUID)));
  }

  /**
   * Starts the manual's reverse proxy, which ends TLS with a certificate of another authority.
   *
   * @return the variables that its clients need
   */
  Map<String, String> startNginx() throws IOException {
    requirePrograms("nginx");
    Path directory = addMachine(NGINX);
    Duration valid = Duration.ofDays(90);
    TlsCertificate world = CertificateAuthority.create("world", Instant.now(), valid);
    TlsCertificate own =
        new CertificateAuthority(world)
            .issue("web", List.of(network.address(NGINX)), Instant.now(), valid);
    Files.writeString(directory.resolve("tls.pem"), Pem.of(own.chain()));
    Files.writeString(directory.resolve("tls.key"), Pem.of(own.key()));
    Files.copy(
        network.sites().directory(JoinedSites.SERVER).resolve("tls/ca/ca.pem"),
        directory.resolve("ca.pem"));
    String recipe =
        String.join(
                "\n",
                PageCommands.of(Path.of("../../docs/guides/install.md"), "Behind a reverse proxy"))
            .replace("/etc/nginx/sealift", directory.toString())
            .replace(
                "north.example:8080", SiteNetwork.SERVER_ADDRESS + "; proxy_ssl_name localhost");
    String withoutWebSockets =
        recipe
            .substring(recipe.indexOf("server {"))
            .replace("listen 443", "listen " + PORT_WITHOUT_WEBSOCKETS)
            .replaceAll("proxy_set_header (Upgrade|Connection) .*", "");
    Files.writeString(
        directory.resolve("nginx.conf"),
"""
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  %s
  %s
}
"""
            .formatted(recipe, withoutWebSockets));
    start(NGINX, 443, "nginx -e stderr -p \"$PWD\" -c nginx.conf");
    return Map.of(
        "SSL_CERT_FILE",
        Files.writeString(directory.resolve("world.pem"), Pem.of(world.chain())).toString());
  }

  /** Adds a machine that accepts no connection, and whose only way out is this proxy. */
  void addMachineBehind(String proxy, String machine) {
    network.addMachine(machine);
    network.firewall(
        machine, "ip saddr %s ct state established accept; drop".formatted(network.address(proxy)));
  }

  private Path addMachine(String proxy) throws IOException {
    network.addMachine(proxy);
    return Files.createDirectory(network.sites().directory(proxy));
  }

  private void start(String proxy, int port, String line) {
    SealiftProcess process =
        SealiftProcess.startShell(
            network.sites().directory(proxy),
            Map.of(),
            String.join(" ", network.inside(proxy)) + " " + line);
    processes.add(process);
    Awaitility.await()
        .atMost(SealiftProcess.TIMEOUT)
        .until(() ->
            !process.isAlive() || !network.on(proxy, "ss", "-Hltn", "sport", ":" + port).isBlank());
    assertThat(process.isAlive()).as(process.err()).isTrue();
  }

  @Override
  public void close() {
    // A killed Squid would leave its shared memory behind.
    processes.forEach(process -> process.signal("TERM"));
    processes.forEach(SealiftProcess::awaitExit);
  }
}
