package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.testing.S3Server;
import io.sealift.model.FailureCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers that do not copy. SeaweedFS and Garage do, so a web server gives these answers. */
class ObjectCopierTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private BucketClient bucket;
  private ObjectCopier copier;
  private Instant now = Instant.EPOCH;
  private boolean takesWrites = true;
  private volatile int status;
  private volatile String code = "";

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    bucket =
        new BucketClient(
            S3Server.bucket(
                new BucketUrl("images", ""),
                URI.create("http://localhost:" + server.getAddress().getPort()),
                Files.writeString(directory.resolve("credentials"), S3Server.credentials("any"))),
            new SimpleMeterRegistry());
    copier =
        new ObjectCopier(
            bucket,
            () -> {
              if (!takesWrites) {
                throw new StoreException(FailureCode.STORE_UNAVAILABLE, "no write works");
              }
            },
            () -> now);
  }

  @AfterEach
  void stop() {
    bucket.close();
    server.stop(0);
  }

  private void answer(HttpExchange call) throws IOException {
    String request = call.getRequestMethod() + " " + call.getRequestURI().getPath();
    requests.add(request);
    call.getResponseHeaders().add("Content-Range", "bytes 0-0/100");
    switch (request) {
      case "GET /images/older" -> send(call, 206, "x");
      case "GET /images/newer" -> send(call, 404, "<Error><Code>NoSuchKey</Code></Error>");
      case "DELETE /images/newer" -> send(call, 204, "");
      default -> {
        if (status != 0) {
          send(
              call, status, code.isEmpty() ? "" : "<Error><Code>%s</Code></Error>".formatted(code));
        }
      }
    }
  }

  private static void send(HttpExchange call, int status, String body) throws IOException {
    call.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    call.close();
  }

  @ParameterizedTest
  @CsvSource({"501, NotImplemented", "405, ''", "403, AccessDenied", "200, InternalError"})
  void aServerThatRefusesOnlyCopiesIsAskedAgainAfterAPause(int status, String code)
      throws Exception {
    this.status = status;
    this.code = code;

    assertThat(copier.copy("older", "newer")).isFalse();
    requests.clear();
    assertThat(copier.copy("older", "newer")).isFalse();
    assertThat(requests).isEmpty();

    now = now.plus(ObjectCopier.PAUSE);
    assertThat(copier.copy("older", "newer")).isFalse();
    assertThat(requests).contains("PUT /images/newer");
  }

  @Test
  void theEmptyObjectOfAServerThatIgnoresTheHeaderIsNoCopy() throws Exception {
    status = 200;

    assertThat(copier.copy("older", "newer")).isFalse();

    assertThat(requests).containsSubsequence("PUT /images/newer", "DELETE /images/newer");
  }

  @ParameterizedTest
  @CsvSource({
    "503, SlowDown, true, STORE_UNAVAILABLE",
    "507, '', true, NO_SPACE",
    "403, AccessDenied, false, STORE_UNAVAILABLE"
  })
  void aProblemOfAllWritesIsAFailure(
      int status, String code, boolean takesWrites, FailureCode expected) {
    this.status = status;
    this.code = code;
    this.takesWrites = takesWrites;

    assertThatThrownBy(() -> copier.copy("older", "newer"))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.code()).isEqualTo(expected));
  }

  @Test
  @Tag("gate")
  void aCopyThatTakesTooLongIsGivenUpBeforeItsAttemptCountsAsHung() {
    assertThat(
            assertTimeout(
                RegionAgentSettings.Limits.DEFAULT.stallTimeout(),
                () -> copier.copy("older", "newer")))
        .isFalse();
  }
}
