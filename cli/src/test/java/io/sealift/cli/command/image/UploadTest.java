package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.client.transfer.HashedDisk;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the client of an import sends, and what it believes of the agent. */
@Tag("gate")
class UploadTest extends WithTransfers {
  private static final int PAGE = 4096;

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2})
  void aRebuiltImageCostsOnlyItsNewPages(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] old = new byte[random.nextInt(200, 1000) * 512];
    byte[] disk = new byte[random.nextInt(1000, 2000) * 512];
    random.nextBytes(old);
    random.nextBytes(disk);
    for (int page = 3; page < disk.length / PAGE; page++) {
      System.arraycopy(old, random.nextInt(old.length / PAGE) * PAGE, disk, page * PAGE, PAGE);
    }
    coordinator.restartWith(TransferMode.AUTO);
    Path file = directory.resolve("in.raw");
    importing(Files.write(file, old));

    CliRun run = importing(Files.write(file, disk), "--transfer", "compact");

    // Four new pages, one for the fingerprint exchange, and one page of padding for each segment.
    assertThat(run.json().path("sentBytes").asInt())
        .as(run.err())
        .isLessThan((4 + 1 + disk.length / (4 * BLOCK) + 1) * PAGE);
    assertThat(stored("golden:2", 0)).isEqualTo(disk);
  }

  /** The length of a window says something about its content. */
  @Test
  void aPlainImportSendsNoWindowAlsoIfTheAgentAsks() throws IOException {
    byte[] disk = new byte[2 * BLOCK];
    Arrays.fill(disk, (byte) 'a');
    agent.fault =
        n -> {
          agent.alwaysWantsWindows = n == 1;
          return 0;
        };

    CliRun run = importing(Files.write(directory.resolve("in.raw"), disk));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(agent.requests).as("the client has ended the first attempt").hasValue(2);
    assertThat(agent.received).hasValue(2 * BLOCK);
  }

  /** The second attempt reports less than the first, and the third more than its segment has. */
  @Test
  void theProgressCountsStoredBytesAndNeverGoesDown() throws Exception {
    Path file = disk("system.raw", 8 * BLOCK, 0, 1, 2, 4);
    interruptAt(1);
    importing(file, "--connections", "1");
    agent.fault = n -> 0;
    List<Long> shown = new CopyOnWriteArrayList<>();
    Semaphore reports = new Semaphore(0);
    Iterator<Long> claims = List.of(2L * BLOCK, (long) BLOCK, Long.MAX_VALUE).iterator();
    agent.atStart =
        channel -> {
          if (!claims.hasNext()) {
            return true;
          }
          channel.sendStoredBytes(claims.next());
          reports.drainPermits();
          reports.acquireUninterruptibly(3);
          return !claims.hasNext();
        };
    ApiClient client =
        new ApiClient(new ClientSettings(URI.create(proxy.endpoint() + "/"), key), Duration.ZERO);

    try (DiskFile disk = DiskFile.open(file, 8 * BLOCK)) {
      List<HashedDisk> hashed =
          HashedDisk.of(
              List.of(disk),
              size -> new SnapshotGeometry(size, BLOCK, 4 * BLOCK),
              Optional.empty(),
              (done, total) -> {});
      var _ =
          new ImageUpload(hashed, 1, Duration.ofMinutes(1), TransferMode.PLAIN)
              .run(
                  AgentTransferPermit.ofUpload(
                      client, json("job list").findValue("jobId").asText()),
                  (done, total) -> {
                    shown.add(done);
                    reports.release();
                  });
    } finally {
      reports.release(3);
    }

    assertThat(shown).isSorted();
    assertThat(shown.stream().filter(done -> done > 0).distinct())
        .containsExactly(2L * BLOCK, 3L * BLOCK, 4L * BLOCK);
  }
}
