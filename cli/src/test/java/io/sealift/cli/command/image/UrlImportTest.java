package io.sealift.cli.command.image;

import static io.sealift.client.download.WebServer.cut;
import static io.sealift.client.download.WebServer.file;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.download.WebServer;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code image import} with URLs, checksums and proxies. */
@Tag("gate")
class UrlImportTest extends WithTransfers {
  private static final String WRONG = "sha256:" + "0".repeat(64);
  private static final String TEXT = "a disk, ".repeat(BLOCK / 4);
  private static final byte[] DISK = TEXT.getBytes(StandardCharsets.UTF_8);

  private final WebServer server = new WebServer();
  private final Map<String, String> variables = new HashMap<>();
  private final String secretUrl =
      server.url("/v1/debian-12.raw?sig=secret#secret").replace("://", "://me:secret@");

  @AfterEach
  void stopServer() throws IOException {
    server.close();
  }

  @Test
  void aUrlIsImportedUnderItsNameAndLeavesNoFile() throws Exception {
    server.answer(file(list("debian-12.raw")), cut(DISK, BLOCK), file(DISK));

    CliRun run = importing(secretUrl, "--checksum", server.url("/SHA512SUMS?secret"));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err())
        .contains("continuing after 64.0 KiB", "Imported as debian-12", "size 128.0 KiB");
    assertThat(run.err() + proxy.seen)
        .doesNotContain("secret")
        .contains("sha512:" + sum("SHA-512"));
    assertThat(cached()).extracting(path -> path.getFileName().toString()).containsExactly("lock");
  }

  @Test
  void checksumsOverPlainHttpAreRefusedBeforeAnyRequest() {
    variables.put("HTTP_PROXY", "http://127.0.0.1:" + server.port());

    assertEnded(
        importing(secretUrl, "--checksum", "http://mirror.invalid/SUMS"), 4, "prove nothing");
    assertThat(server.seen).isEmpty();
  }

  @Test
  void checksumsAreRefusedAfterARedirectToPlainHttp() throws Exception {
    variables.put("HTTP_PROXY", "http://127.0.0.1:" + server.port());
    server.answer(WebServer.redirect("http://mirror.invalid/SUMS"));
    assertEnded(importing(secretUrl, "--checksum", server.url("/SUMS")), 4, "prove nothing");

    try (WebServer secure = secureServer()) {
      secure.answer(WebServer.redirect("http://mirror.invalid/SUMS"));
      String list = "https://localhost:%d/SUMS".formatted(secure.port());
      assertEnded(importing(secretUrl, "--checksum", list), 4, "from https to http");
    }
  }

  @Test
  void theChecksumOfAWithdrawnVersionIsRefusedWithoutADownload() throws Exception {
    imported("debian-12");
    server.answer(file(DISK));
    String checksum = "sha256:" + sum("SHA-256");
    assertThat(importing(secretUrl, "--checksum", checksum).exitCode()).isZero();
    assertEnded(importing(secretUrl, "--checksum", checksum), 0, "debian-12:2 is up to date");
    json("image withdraw debian-12:2");
    server.close();

    assertEnded(importing(secretUrl, "--checksum", checksum), 4, "image release debian-12:2");
  }

  /**
   * Imports version 1 from the URL, and version 2 from another file. Returns the id of version 2.
   */
  private String mirrorLagsBehindVersionTwo(String... options) throws IOException {
    server.answer(file(DISK), file(DISK), file(DISK));
    assertThat(importing(concat(new String[] {secretUrl}, options)).exitCode()).isZero();
    return importing(disk("newer.raw", BLOCK, 0).toString(), "--name", "debian-12").out().strip();
  }

  @Test
  void aUrlWithAnOlderVersionCreatesNothingAndNamesTheCurrentOne() throws Exception {
    String current = mirrorLagsBehindVersionTwo("--no-checksum");

    CliRun run = importing(secretUrl, "--no-checksum", "--wait", "--json");

    assertThat(run.exitCode()).as(run.err()).isZero();
    JsonNode result = StrictJson.mapper().readTree(run.out());
    assertThat(result.path("imageId").asText()).isEqualTo(current);
    assertThat(result.path("olderVersion").asInt()).isEqualTo(1);
    assertThat(result.path("upToDate").asBoolean()).isTrue();
    assertThat(imports()).hasSize(2);
  }

  @Test
  void theChecksumOfAnOlderVersionEndsTheImportWithoutADownload() throws Exception {
    String checksum = "sha256:" + sum("SHA-256");
    mirrorLagsBehindVersionTwo("--checksum", checksum);

    assertEnded(importing(secretUrl, "--checksum", checksum), 0, "debian-12:2 is up to date");
    assertThat(server.seen).hasSize(1);
  }

  @Test
  void aUrlWithADeletedOlderVersionCreatesNothingAndIsDownloadedOnce() throws Exception {
    String checksum = "sha256:" + sum("SHA-256");
    mirrorLagsBehindVersionTwo("--checksum", checksum);
    json("image delete debian-12:1");

    for (int night = 0; night < 2; night++) {
      assertEnded(
          importing(secretUrl, "--checksum", checksum), 0, "debian-12:1, which was deleted");
    }
    assertThat(server.seen).hasSize(2);
    assertThat(imports()).hasSize(2);
  }

  @Test
  void aUrlWithAWithdrawnOlderVersionIsRefused() throws Exception {
    mirrorLagsBehindVersionTwo("--no-checksum");
    json("image withdraw debian-12:1");

    assertEnded(importing(secretUrl, "--no-checksum"), 4, "image release debian-12:1");
  }

  @Test
  void aUrlThatWentBackAfterARollbackCreatesNothing() throws Exception {
    mirrorLagsBehindVersionTwo("--no-checksum");
    json("image withdraw debian-12:2");

    assertEnded(importing(secretUrl, "--no-checksum"), 0, "debian-12:1 is up to date");
  }

  @Test
  void aFileSaysWhichVersionItEqualsAndThenTheUrlIsUpToDate() throws Exception {
    mirrorLagsBehindVersionTwo("--no-checksum");
    Path reverted = Files.write(directory.resolve("debian-12.raw"), DISK);

    assertEnded(
        importing(reverted.toString()),
        0,
        "equals the older version debian-12:1; it is imported as debian-12:3, which becomes the"
            + " latest");
    assertThat(importing(secretUrl, "--no-checksum").err())
        .contains("debian-12:3 is up to date")
        .doesNotContain("older");
  }

  @Test
  void disablingAKeyVoidsItsChecksumsAndPrintsAWithdrawalThatWorks() throws Exception {
    String good = disk("good.raw", BLOCK, 0).toString();
    assertThat(importing(good, "--name", "debian-12").exitCode()).isZero();
    server.answer(file(DISK), file(DISK));
    String checksum = "sha256:" + sum("SHA-256");
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json("account key-create alice --allow push");
    key = new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());
    String disable = "account key-disable alice " + key.id();
    assertThat(importing(disk("junk.raw", BLOCK, 0).toString(), "--name", "debian-12").exitCode())
        .isZero();
    assertThat(importing(good, "--name", "debian-12").exitCode()).isZero();
    assertThat(importing(secretUrl, "--checksum", checksum).exitCode()).isZero();

    assertEnded(importing(secretUrl, "--checksum", checksum), 0, "is up to date");
    key = MemoryCoordinator.ADMINISTRATOR;
    String advice =
        run(disable)
            .err()
            .lines()
            .filter(line -> line.contains("withdraw"))
            .findFirst()
            .orElseThrow();

    key = MemoryCoordinator.ALICE;
    assertThat(importing(secretUrl, "--checksum", checksum).exitCode()).isZero();
    assertThat(server.seen).as("the file is downloaded and compared again").hasSize(2);
    assertThat(advice).endsWith("sealift image withdraw debian-12:2 debian-12:4 --account alice");
    assertEnded(run("image withdraw debian-12:2 debian-12:4 --json"), 2, "one version at a time");
    key = MemoryCoordinator.ADMINISTRATOR;
    assertThat(run(advice.substring(advice.indexOf("image withdraw"))).out())
        .contains("debian-12:2 is withdrawn", "debian-12:4 is withdrawn; latest is debian-12:3");
    assertThat(json(disable).get("imported").findValuesAsText("repeats"))
        .containsExactly("debian-12:1");
    assertEnded(run(disable), 0, "sealift image delete debian-12:3 --account alice");
    key = MemoryCoordinator.ALICE;
    assertThat(run("image delete debian-12:3").exitCode()).isZero();
  }

  @Test
  void aWrongChecksumMakesNoImageAndLeavesNoFile() throws Exception {
    server.answer(file(DISK));
    Path local = Files.write(directory.resolve("web.raw"), DISK);

    for (String source : List.of(secretUrl, local.toString(), "-")) {
      CliRun run = importing(source, "--name", "web", "--checksum", WRONG);

      assertThat(run.exitCode()).isEqualTo(4);
      assertThat(run.err())
          .contains("wrong checksum", "found sha256:" + sum("SHA-256"))
          .doesNotContain("secret", "to continue");
    }
    assertThat(imports()).isEmpty();
    assertThat(cached()).hasSize(1);
  }

  @Test
  void aLocalListChecksAFileAndStandardInput() throws Exception {
    Path local = Files.write(directory.resolve("web.raw"), DISK);
    Path list = Files.write(directory.resolve("SUMS"), list("web.raw"));

    for (String source : List.of(local.toString(), "-")) {
      CliRun run = importing(source, "--name", "web", "--checksum", list.toString());

      assertThat(run.exitCode()).as(run.err()).isZero();
    }
  }

  @Test
  void anInterruptedUploadContinuesWithoutADownloadAndKeepsNoSecret() throws Exception {
    server.answer(file(DISK));
    interruptAt(1);
    CliRun first = importing(secretUrl, "--checksum", "sha256:" + sum("SHA-256"));
    var _ = Thread.interrupted();
    for (Path file : cached()) {
      assertThat(file + Files.readString(file)).doesNotContain("secret");
    }
    agent.fault = request -> 0;
    CliRun second = importing(secretUrl, "--checksum", "sha256:" + sum("SHA-256"));

    assertThat(first.err())
        .contains("to continue", "://USER:PASSWORD@", ".raw?QUERY")
        .doesNotContain("secret");
    assertThat(second.exitCode()).as(second.err()).isZero();
    assertThat(server.seen).hasSize(1);
    assertThat(imports()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          URL                                    | a URL needs --checksum
          URL --no-checksum --checksum x         | exclude each other
          URL --checksum md5:00                  | must be sha256:
          URL --no-checksum --data-disk URL      | must be a local path
          URL URL                                | unexpected argument
          URL --size=URL                         | --size
          ftp://me:secret@host/a.raw             | only https:// and http://
          https://me:12/secret@host/a.raw        | ambiguous
          https://me:secret@/a.raw?secret        | malformed
          https://host/?secret --no-checksum     | --name: is needed
          """)
  void wrongUsageIsNamedWithoutSecrets(String arguments, String reason) {
    CliRun run = importing(arguments.replace("URL", secretUrl).split(" "));

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains(reason).doesNotContain("secret");
  }

  @Test
  void httpsNeedsATrustedCertificateAndNeverLeadsToHttp() throws Exception {
    try (WebServer secure = secureServer()) {
      String url = "https://localhost:%d/a.raw".formatted(secure.port());
      secure.answer(WebServer.redirect(server.url("/a.raw")));

      assertThat(importing(url, "--no-checksum").err()).contains("from https to http");
      assertThat(importing(url.replace("localhost", "127.0.0.1"), "--no-checksum").err())
          .contains("No subject alternative names matching");
      variables.remove("SSL_CERT_FILE");
      assertThat(importing(url, "--no-checksum").err()).contains("its certificate is not trusted");
      assertThat(server.seen).isEmpty();
    }
  }

  @Test
  void noProxyGetsRequestsForTheCoordinatorWithoutTls() {
    server.answer(server.proxyTo(URI.create(proxy.endpoint()).getPort(), "me:secret"));
    variables.put("SEALIFT_ENDPOINT", "http://coordinator.invalid:8080");
    variables.put("HTTP_PROXY", "http://me:secret@127.0.0.1:" + server.port());

    CliRun run = importing("-", "--name", "web");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).contains("must begin with https://");
  }

  @ParameterizedTest
  @CsvSource({"se%40cret, Imported as image-a", "wrong, check the user and password"})
  void httpsGoesThroughAProxyThatGetsThePasswordOnce(String password, String message)
      throws Exception {
    try (WebServer secure = secureServer()) {
      secure.answer(file(DISK));
      server.answer(server.proxyTo(secure.port(), "me:se@cret"));
      variables.put("HTTPS_PROXY", "http://me:%s@127.0.0.1:%d".formatted(password, server.port()));
      ProcessBuilder command =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              CliRun.class.getName(),
              "image",
              "import",
              "https://images.invalid/a.raw",
              "--no-checksum");
      command.environment().clear();
      command.environment().putAll(environment());

      byte[] output = command.redirectErrorStream(true).start().getInputStream().readAllBytes();

      assertThat(new String(output, StandardCharsets.UTF_8))
          .contains(message)
          .doesNotContain(password);
      assertThat(server.headers("proxy-authorization"))
          .filteredOn(sent -> !sent.isEmpty())
          .hasSize(1);
      assertThat(secure.headers("proxy-authorization")).allMatch(String::isEmpty);
    }
  }

  private WebServer secureServer() throws Exception {
    Duration valid = Duration.ofDays(1);
    TlsCertificate authority = CertificateAuthority.create("test", Instant.now(), valid);
    TlsCertificate own =
        new CertificateAuthority(authority)
            .issue("web", List.of("localhost", "images.invalid"), Instant.now(), valid);
    String pem =
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(
                Base64.getMimeEncoder().encodeToString(authority.certificate().getEncoded()));
    variables.put("SSL_CERT_FILE", Files.writeString(directory.resolve("ca.pem"), pem).toString());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.keyManagers().getKeyManagers(), null, null);
    return new WebServer(context.getServerSocketFactory());
  }

  @Override
  protected Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(super.environment());
    environment.put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    environment.putAll(variables);
    return environment;
  }

  private CliRun importing(String... arguments) {
    return CliRun.withInput(
        environment(), TEXT, concat(new String[] {"image", "import"}, arguments));
  }

  private List<Path> cached() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("cache"))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private static byte[] list(String name) throws GeneralSecurityException {
    return "%s  %s\n".formatted(sum("SHA-512"), name).getBytes(StandardCharsets.UTF_8);
  }

  private static String sum(String algorithm) throws GeneralSecurityException {
    return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(DISK));
  }

  @Test
  void aPasswordIsNotSentToAnotherMachineWithoutTls() {
    CliRun run = importing("http://me:secret@mirror.invalid/web.raw", "--name", "web");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).contains("must begin with https://").doesNotContain("secret");
  }
}
