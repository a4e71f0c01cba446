package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.file.DirectoryStoreLocation;
import io.sealift.agent.testing.S3Server;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.WriteFailureCause;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

/** Answers of a web server in front of the S3 server. They have no error code of S3. */
class BucketProxyTest {
  @TempDir private Path directory;
  private HttpServer proxy;
  private BucketSettings settings;
  private BucketClient bucket;
  private volatile int maxBytes = 100_000;
  private volatile int status = 200;

  @BeforeEach
  void start() throws IOException, StoreException {
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext(
        "/",
        call -> {
          boolean fits = call.getRequestBody().readAllBytes().length <= maxBytes;
          call.sendResponseHeaders(fits ? status : 413, -1);
          call.close();
        });
    proxy.start();
    settings =
        S3Server.bucket(
            new BucketUrl("images", ""),
            URI.create("http://localhost:" + proxy.getAddress().getPort()),
            Files.writeString(directory.resolve("credentials"), S3Server.credentials("any")));
    bucket = new BucketClient(settings, new SimpleMeterRegistry());
  }

  @AfterEach
  void stop() {
    bucket.close();
    proxy.stop(0);
  }

  private void upload(BucketHealth health) throws StoreException {
    health.requireWritable();
    ScratchSpace scratch = new ScratchSpace(directory.resolve("scratch"), 1 << 20, 0);
    SegmentFileName name =
        new SegmentFileName(0, new AttemptId("a-" + new RandomIdSource().next()));
    try (SegmentUpload upload =
        new SegmentUpload(
            scratch,
            scratch.newFile(new SnapshotId("s-1"), name),
            health.uploads(),
            (file, isRepeated) -> bucket.create("segment", file, false))) {
      upload.write(ByteBuffer.allocate(200_000), 0);
      upload.complete();
    }
  }

  @Test
  void aLimitOnRequestsIsAProblemOfTheStoreUntilItIsRaised() throws StoreException {
    BucketHealth health = new BucketHealth(bucket);
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> upload(health)).isInstanceOf(StoreException.class);
      health.check(() -> {});
    }
    assertThat(health.problem().orElseThrow()).contains("raise its limit");
    assertThat(health.outage()).isEmpty();

    maxBytes = Integer.MAX_VALUE;
    upload(health);
    assertThat(health.problem()).isEmpty();
  }

  @Test
  void aBucketThatRefusesWritesIsStillASource() throws StoreException {
    BucketHealth health = new BucketHealth(bucket);
    status = 403;
    assertThatThrownBy(health::probeReadWrite).isInstanceOf(StoreException.class);

    health.check(() -> {});

    assertThat(health.writeRefusal()).contains(WriteFailureCause.DENIED);
    assertThat(health.problem()).isEmpty();
    health.requireReadable();
    assertThatThrownBy(health::requireWritable).hasMessageContaining("its rights");

    status = 507;
    health.check(() -> {});
    assertThat(health.writeRefusal()).contains(WriteFailureCause.FULL);

    status = 200;
    health.check(() -> {});
    assertThat(health.writeRefusal()).isEmpty();
  }

  @Test
  void anAgentCanOpenAStoreInABucketThatRefusesWrites() throws Exception {
    StoreIdentityFile.open(
        new DirectoryStoreLocation(directory), new RegionId("south"), new RandomIdSource());
    byte[] marker = Files.readAllBytes(directory.resolve("store.json"));
    proxy.removeContext("/");
    proxy.createContext(
        "/",
        call -> {
          call.getRequestBody().readAllBytes();
          byte[] body =
              call.getRequestURI().getPath().endsWith("store.json")
                  ? marker
                  : "<Result/>".getBytes(StandardCharsets.UTF_8);
          call.getResponseHeaders().add("ETag", "any");
          call.sendResponseHeaders(call.getRequestMethod().equals("GET") ? 200 : 403, body.length);
          call.getResponseBody().write(body);
          call.close();
        });

    try (var location = new BucketStoreLocation(settings, directory, new SimpleMeterRegistry())) {
      assertThatThrownBy(() -> location.check(new AgentId("south-1"))).hasMessageContaining("403");
      assertThat(location.fallBackToReading()).isTrue();

      SegmentStore store = location.open(0);
      assertThat(store.checkHealth()).isTrue();
      assertThat(store.writeRefusal()).contains(WriteFailureCause.DENIED);
    }
  }

  /** Nginx and servers in Go answer like this to plain HTTP at a TLS port. */
  @Test
  void aBadRequestWithoutACodeNamesTheScheme() {
    status = 400;

    assertThatThrownBy(bucket::requireListable).hasMessageContaining("https://");
  }

  /** Otherwise each of the SDK's attempts waits for the socket's timeout. */
  @Test
  @Tag("gate")
  void theFirstRequestToASilentServerHasOneTimeoutForAllAttempts() {
    proxy.removeContext("/");
    proxy.createContext("/", unanswered -> {});

    assertThatThrownBy(bucket::requireListable).hasCauseInstanceOf(ApiCallTimeoutException.class);
  }
}
