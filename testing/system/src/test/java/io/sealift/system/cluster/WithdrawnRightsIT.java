package io.sealift.system.cluster;

import static io.sealift.system.cluster.ClusterClient.object;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.RestFailure;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What rests on a right ends within five seconds after the right was withdrawn. */
@OnSharedCluster
@Tag("gate")
class WithdrawnRightsIT {
  private static final TestDisk DISK = new TestDisk(17, 1, 64);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final TestDisk SMALL = new TestDisk(18, 1, 4);
  private static final long SLOW = 64 << 10;

  private final ClusterClient owner;

  WithdrawnRightsIT(SharedCluster cluster) {
    this.owner = cluster.client();
  }

  private static InputStream open(
      HttpClient http, HttpRequest.Builder request, String authorization)
      throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        http.send(
            request.header("Authorization", authorization).build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  /** The download of an image's first segment, with one ticket. */
  private record Download(JsonNode offer) {
    private String path() {
      return "/v1/downloads/%s/0".formatted(offer.at("/disks/0/snapshotId").asText());
    }

    HttpResponse<String> announce() throws IOException, InterruptedException {
      HttpRequest announcement =
          HttpRequest.newBuilder(URI.create("https://" + offer.path("endpoint").asText() + path()))
              .header("Authorization", "Sealift-Ticket " + offer.at("/disks/0/ticket").asText())
              .POST(HttpRequest.BodyPublishers.ofString(TransferFrames.START))
              .build();
      return HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .sslContext(LeafCertificateChecker.pinned(offer.path("certificateSha256").asText()))
          .build()
          .send(announcement, HttpResponse.BodyHandlers.ofString());
    }

    /** Asks for all blocks of the disk. They are more than the connection can buffer. */
    InputStream start(HttpClient http, TransferFrames frames)
        throws IOException, InterruptedException {
      JsonNode ready = StrictJson.mapper().readTree(announce().body());
      // The disk ends with one more block, which is empty.
      String bitmap = "f".repeat(DISK.blocksPerSegment() / 4) + "00";
      String all = frames.seal(TransferFrames.WANT_BLOCKS, 0, bitmap);
      return open(
          http,
          HttpRequest.newBuilder(URI.create("http://" + ready.path("endpoint").asText() + path()))
              .POST(HttpRequest.BodyPublishers.ofString(all, StandardCharsets.ISO_8859_1)),
          "Sealift-Transfer " + ready.path("transferId").asText());
    }
  }

  private static CompletableFuture<Boolean> ended(InputStream stream) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            stream.readAllBytes();
            return true;
          } catch (IOException e) {
            return true;
          }
        },
        task -> new Thread(task).start());
  }

  @Test
  void anAccessKeyTakesItsTransfersAndStreamsAlongAndAShareItsCopies(@TempDir Path work)
      throws Exception {
    String shared = owner.importImage(NORTH, "web", SMALL.write(work.resolve("small.raw")));
    AccessKey first = owner.createAccount("carol", "OPERATOR");
    AccessKey second = ClusterClient.accessKey(owner.post("/v1/accounts/carol/keys"));
    ClusterClient carol = owner.as(first);
    ClusterClient again = owner.as(second);
    String own = carol.importImage(NORTH, "own", DISK.write(work.resolve("disk.raw")));
    String share = "/v1/images/%s/share".formatted(shared);
    owner.post(share, object().set("addAccounts", object().arrayNode().add("carol")));
    String job =
        carol.submit(
            ClusterClient.withEncrypted(ClusterClient.copy(shared, NORTH), NORTH, "")
                .put("transfer", "full")
                .put("maxBytesPerSecond", SLOW));
    String token = carol.post("/v1/tokens").path("token").asText();
    URI events = owner.settings().endpoint().resolve("/v1/jobs/%s/events".formatted(job));
    Download download = new Download(carol.post("/v1/images/%s/download".formatted(own)));

    try (TransferFrames frames = new TransferFrames();
        InputStream stream = open(owner.http(), HttpRequest.newBuilder(events), "Bearer " + token);
        InputStream blocks = download.start(owner.http(), frames)) {
      ByteArrayOutputStream arrived = new ByteArrayOutputStream();
      arrived.write(blocks.readNBytes(2 * TestDisk.BLOCK_BYTES));
      owner.post("/v1/accounts/carol/keys/%s/disable".formatted(first.id()));

      assertThat(ended(stream).get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      Awaitility.await().atMost(LIMIT).until(() -> download.announce().statusCode() == 401);
      blocks.transferTo(arrived);
      TransferFrames.Received received = frames.open(arrived.toByteArray());
      assertThat(received.status()).as(received.reason()).isEqualTo(401);
      assertThat(received.blocks()).isBetween(1, DISK.blocksPerSegment() - 1);
    }
    assertThat(again.job(job).path("state").asText()).isEqualTo("RUNNING");

    owner.post(share, object().set("removeAccounts", object().arrayNode().add("carol")));

    JsonNode target = again.awaitState(job, NORTH, "CREATE_FAILED");
    assertThat(target.toString()).contains("RIGHT_WITHDRAWN");
    assertThatThrownBy(() -> again.post("/v1/jobs/%s/retry".formatted(job)))
        .isInstanceOf(RestFailure.class)
        .hasMessageContaining("no longer shared with account carol");
  }
}
