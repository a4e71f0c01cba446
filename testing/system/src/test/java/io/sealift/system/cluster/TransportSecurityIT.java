package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.protocol.api.ImageApi;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TrustedAuthorities;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that has TLS everywhere, and whose certificates are replaced while it runs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransportSecurityIT {
  private static final TestDisk DISK = new TestDisk(23, 6, 8);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SOUTH_AGENT = Principals.agent(new RegionId(SOUTH));

  private final Path work;
  private final SecuredKafka kafka;
  private final JvmCluster cluster;

  TransportSecurityIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.kafka = new SecuredKafka(work.resolve("secured"), "north,south,west");
    this.cluster = JvmCluster.with().kafka(kafka).open(work.resolve("cluster"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private HttpClient http() throws IOException {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .sslContext(TrustedAuthorities.context(kafka.authorities().orElseThrow()))
        .build();
  }

  private static HttpResponse<String> get(HttpClient client, URI uri) throws Exception {
    return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** What a server shows to one who connects now. */
  private X509Certificate shown(URI server) throws Exception {
    return shown(server.getHost(), server.getPort());
  }

  private X509Certificate shown(String host, int port) throws Exception {
    try (SSLSocket socket =
        (SSLSocket)
            TrustedAuthorities.context(kafka.authorities().orElseThrow())
                .getSocketFactory()
                .createSocket(host, port)) {
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  private X509Certificate onDisk(String name) throws IOException {
    return Pem.certificates(kafka.certificates(name).resolve("tls.pem")).get(0);
  }

  private void awaitShown(URI server, X509Certificate certificate) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions()
        .until(() -> shown(server).equals(certificate));
  }

  @Test
  void theApiIsServedOverHttpsWhichBrowsersRemember() throws Exception {
    HttpResponse<String> answer = get(http(), cluster.endpoint().resolve("/health/live"));
    HttpResponse<String> refused = get(http(), cluster.endpoint().resolve("/v1/images"));

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(refused.statusCode()).isEqualTo(401);
    for (HttpResponse<String> each : List.of(answer, refused)) {
      assertThat(each.headers().allValues("strict-transport-security"))
          .containsExactly("max-age=31536000");
    }
  }

  @Test
  void theNewerHttpIsNotSpoken() throws Exception {
    HttpClient offering =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_2)
            .sslContext(TrustedAuthorities.context(kafka.authorities().orElseThrow()))
            .build();
    for (URI server : List.of(cluster.endpoint(), cluster.management(NORTH, 1))) {
      assertThat(get(offering, server.resolve("/health/live")).version())
          .isEqualTo(HttpClient.Version.HTTP_1_1);
    }
  }

  @Test
  void nothingIsAnsweredInTheClear() {
    for (URI server : List.of(cluster.endpoint(), cluster.management(NORTH, 1))) {
      URI clear =
          URI.create("http://%s:%d/health/live".formatted(server.getHost(), server.getPort()));
      assertThatThrownBy(() -> get(HttpClient.newHttpClient(), clear))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aClientWithoutTlsLearnsTheRightScheme() {
    URI clear = URI.create("http://" + cluster.endpoint().getAuthority());
    ApiClient client =
        new ApiClient(new ClientSettings(clear, cluster.administratorKey()), Duration.ZERO);

    assertThatThrownBy(() -> client.call(ImageApi.LIST_IMAGES))
        .hasMessageContaining("begins with https://");
  }

  @Test
  void metricsTellForHowLongEachCertificateIsValid() throws Exception {
    // Brokers are looked at beside everything else.
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() ->
            get(http(), cluster.metricsEndpoint().resolve("/metrics"))
                .body()
                .contains("certificate=\"kafka-broker\""));
    String coordinator = get(http(), cluster.metricsEndpoint().resolve("/metrics")).body();
    String agent = get(http(), cluster.management(NORTH, 1).resolve("/metrics")).body();

    for (String certificate : List.of("api", "kafka-client")) {
      assertThat(coordinator)
          .contains(
              "sealift_certificate_remaining_seconds{certificate=\"%s\"".formatted(certificate));
    }
    for (String certificate : List.of("agent-control", "agent-management", "kafka-client")) {
      assertThat(agent)
          .contains(
              "sealift_certificate_remaining_seconds{certificate=\"%s\"".formatted(certificate));
    }
  }

  @Test
  void theApisCertificateIsReplacedUnderAnOpenConnection() throws Exception {
    HttpClient open = http();
    assertThat(get(open, cluster.endpoint().resolve("/health/live")).statusCode()).isEqualTo(200);
    X509Certificate old = shown(cluster.endpoint());

    assertThat(kafka.initCertificates("--rotate", "coordinator"))
        .isEqualTo("replaced coordinator\n");

    awaitShown(cluster.endpoint(), onDisk("coordinator"));
    assertThat(shown(cluster.endpoint())).isNotEqualTo(old);
    assertThat(get(open, cluster.endpoint().resolve("/health/live")).statusCode()).isEqualTo(200);
  }

  @Test
  void aManagementPortsCertificateIsReplaced() throws Exception {
    kafka.initCertificates("--rotate", "agent-west");

    awaitShown(cluster.management("west", 1), onDisk("agent-west"));
  }

  /**
   * Kafka's clients read their certificate once: agents take a new one by taking turns. The broker
   * is told to read its own anew.
   */
  @Test
  void aCopyGoesOnWhileBrokerAndAgentsGetNewCertificates() throws Exception {
    ClusterClient client = cluster.client();
    Path disk = DISK.write(work.resolve("disk.raw"));
    String image = client.importImage(NORTH, "rotated", disk);
    String job =
        client.submit(ClusterClient.copy(image, NORTH, SOUTH).put("maxBytesPerSecond", 64L << 10));
    client.awaitState(job, SOUTH, "CREATING");

    kafka.initCertificates("--rotate", "broker-1," + SOUTH_AGENT);
    reloadBroker();
    cluster.start(Role.agent(SOUTH, 2));
    cluster.stop(Role.agent(SOUTH));

    assertThat(client.job(job).path("state").asText()).isEqualTo("RUNNING");
    client.post(
        "/v1/jobs/%s/limit".formatted(job),
        ClusterClient.object().put("maxBytesPerSecond", 1 << 30));
    client.awaitSucceeded(job);
    Path exported = client.exportImage(client.imageOf(job, SOUTH), SOUTH, work.resolve("out.raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
  }

  private void reloadBroker() throws Exception {
    Path store = kafka.certificates(Principals.broker(1)).resolve("kafka.pem");
    kafka
        .tools(work, Map.of())
        .run(
            PageCommands.find(
                "reference/operations.md",
                "kafka-configs.sh",
                "HOST:PORT",
                kafka.bootstrapServers(),
                "PATH",
                store));
    URI broker = URI.create("ssl://" + kafka.bootstrapServers());
    X509Certificate wanted = onDisk(Principals.broker(1));
    awaitShown(broker, wanted);
  }

  @Test
  void theManualsProxyWorksAndAChangedHostIsNamed(@TempDir Path directory) throws Exception {
    requirePrograms("nginx");
    String server =
        String.join(
                "\n",
                PageCommands.of(Path.of("../../docs/guides/install.md"), "Behind a reverse proxy"))
            .replace("/etc/nginx/sealift", kafka.certificates(Principals.COORDINATOR).toString())
            .replace(
                "north.example:8080",
                "127.0.0.1:%d; proxy_ssl_name localhost".formatted(cluster.endpoint().getPort()));
    int right = FreePortFinder.any();
    int wrong = FreePortFinder.anyBut(right);
    String temporary =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(kind -> kind + "_temp_path tmp;")
            .collect(Collectors.joining());
    Files.writeString(
        directory.resolve("nginx.conf"),
        "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; %s %s %s }"
            .formatted(
                temporary,
                server.replace("listen 443", "listen 127.0.0.1:" + right),
                server
                    .replace("listen 443", "listen 127.0.0.1:" + wrong)
                    .replaceAll("limit_\\w+_zone .*", "")
                    .replace("$http_host", "$host")));
    try (SealiftProcess nginx =
        new Workplace(directory, Map.of()).start("nginx -e stderr -p \"$PWD\" -c nginx.conf")) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> Files.exists(directory.resolve("nginx.pid")) || !nginx.isAlive());
      assertThat(nginx.isAlive()).as(nginx.err()).isTrue();
      Path disk = new TestDisk(24, 1, 1).write(directory.resolve("disk.raw"));

      String image = clientAt(right).importImage(NORTH, "proxied", disk);

      assertThat(
              Files.mismatch(
                  clientAt(right).exportImage(image, NORTH, directory.resolve("out.raw")), disk))
          .isEqualTo(-1);
      assertThatThrownBy(() -> clientAt(wrong).rest().call(ImageApi.LIST_IMAGES))
          .hasMessageEndingWith("arrived as \"localhost\"");
    }
  }

  private ClusterClient clientAt(int port) {
    return new ClusterClient(
        new ClientSettings(
            URI.create("https://localhost:" + port),
            cluster.administratorKey(),
            kafka.authorities()));
  }
}
