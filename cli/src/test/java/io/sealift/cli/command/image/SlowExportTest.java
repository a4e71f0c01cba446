package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.TestLogins;
import io.sealift.cli.WithTransfers;
import io.sealift.client.ApiJson;
import io.sealift.client.layout.ExportFileLayout;
import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.client.transfer.DiskDownload;
import io.sealift.client.transfer.PartialExportFile;
import io.sealift.model.SnapshotGeometry;
import io.sealift.net.dial.ProxySettings;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports in each mode of transfer, onto an older file. */
@Tag("gate")
class SlowExportTest extends WithTransfers {
  private static final int PAGE = 4096;

  private Path output() {
    return directory.resolve("out.raw");
  }

  private static byte[] random(int length, long seed) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private byte[] imported(byte[] disk) throws IOException {
    CliRun run = importing(Files.write(directory.resolve("in.raw"), disk));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return disk;
  }

  private byte[] importedText() throws IOException {
    byte[] disk = new byte[8 * BLOCK];
    Arrays.fill(disk, (byte) 'a');
    return imported(disk);
  }

  /** Exports the image, and returns the number of received bytes. */
  private int received(byte[] disk, String... options) throws IOException {
    CliRun run = exporting("golden:1", output(), concat(options, new String[] {"--force"}));
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(Arrays.mismatch(Files.readAllBytes(output()), disk)).isEqualTo(-1);
    return run.json().path("receivedBytes").asInt();
  }

  @Test
  void aCompactExportTakesOnlyEqualBlocksOfTheOlderFile() throws IOException {
    byte[] disk = random(5 * BLOCK + 512, 1);
    byte[] old = disk.clone();
    old[BLOCK + 7] ^= 1;
    System.arraycopy(disk, 3 * BLOCK, old, 3 * BLOCK + PAGE, BLOCK - PAGE);
    Files.write(output(), old);
    coordinator.restartWith(TransferMode.AUTO);

    assertThat(received(imported(disk), "--transfer", "compact")).isEqualTo(2 * BLOCK);
  }

  @Test
  void blocksThatDoNotCompressCostLittleMore() throws IOException {
    coordinator.restartWith(TransferMode.AUTO);
    assertThat(received(imported(random(5 * BLOCK, 1)), "--transfer", "compact"))
        .isBetween(5 * BLOCK, 5 * (BLOCK + PAGE));
  }

  @Test
  void anExportIsNotCompressedAgainstTheSetting() throws IOException {
    importedText();

    CliRun run = exporting("golden:1", output(), "--transfer", "compact");

    assertThat(run.err())
        .contains("--transfer: the setting copy.transfer allows only plain or full");
    assertThat(output()).doesNotExist();
  }

  /** The older file has six of the eight blocks. The agent keeps its blocks uncompressed. */
  @ParameterizedTest
  @CsvSource({"COMPACT, 32", "PLAIN, 32", "FULL, 128"})
  void theSettingsOfTheClusterDecideByDefault(TransferMode setting, int pages) throws IOException {
    byte[] disk = importedText();
    Files.write(output(), Arrays.copyOf(disk, 6 * BLOCK));
    coordinator.restartWith(setting);

    assertThat(received(disk) / PAGE).isEqualTo(pages);
  }

  @Test
  void aContinuedExportIsCheckingUntilItReceives() throws Exception {
    imported(random(8 * BLOCK, 1));
    AtomicReference<JsonNode> answer = new AtomicReference<>();
    proxy.alter("POST /v1/images/.*/download", answer::set);
    interruptAt(agent.requests.get() + 2);
    exporting("golden:1", output(), "--connections", "1");
    agent.fault = n -> 0;
    AgentTransferPermit permit =
        AgentTransferPermit.of(
            ApiJson.decode(
                ApiJson.encode(Objects.requireNonNull(answer.get())), DownloadJson.class),
            TestLogins.WITHOUT_TUNNELS);
    Path file = directory.resolve("out.raw.part");
    DiskDownload download =
        new DiskDownload(
            new DiskDownload.DownloadSettings(
                permit, () -> permit, 1, Duration.ZERO, TransferMode.PLAIN),
            0);
    try (PartialExportFile part =
        PartialExportFile.open(
            file, download.hashes((done, total) -> {}), new ExportFileLayout.Raw(8L * BLOCK))) {
      List<String> states = new CopyOnWriteArrayList<>();
      agent.fault =
          n -> {
            states.add(download.state());
            return 0;
          };
      download.toFile(part, output(), (done, total) -> {});
      assertThat(states).startsWith("checking");
      assertThat(download.state()).isEqualTo("receiving");
    }
  }

  @Test
  void anExportStopsBeforeTheDiskIsFullAndContinuesLater() throws Exception {
    byte[] disk = imported(random(16 * BLOCK, 1));
    assumeMachine(
        shell("mkdir small; mount -t tmpfs -o size=50m,mode=700 none small; echo $?").equals("0"),
        "needs the right to mount");
    try {
      Path output = directory.resolve("small/out.raw");
      shell("fallocate -l 49M small/filler");

      assertEnded(exporting("golden:1", output, "--connections=1"), 1, "must stay free");
      assertThat(directory.resolve("small").toFile().getUsableSpace()).isGreaterThan(400 << 10);

      shell("rm small/filler");
      exported("golden:1", output);
      assertThat(output).hasBinaryContent(disk);
    } finally {
      shell("umount small");
    }
  }

  @Test
  void anExportDoesNotWriteThroughALinkThatSomebodyPlaced() throws IOException {
    importedText();
    Path victim = Files.writeString(directory.resolve("notes"), "precious\n");
    Files.createSymbolicLink(directory.resolve("out.raw.part.state"), victim);

    assertThat(exporting("golden:1", output()).err()).contains("another file; move it away");
    assertThat(victim).hasContent("precious");
  }

  @Test
  void aFalseSizeDoesNotSurviveTheRenewalOfItsOffer() throws Exception {
    importedText();
    AtomicReference<JsonNode> answer = new AtomicReference<>();
    proxy.alter("POST /v1/images/.*/download", answer::set);
    exporting("golden:1", output());
    AgentTransferPermit honest =
        AgentTransferPermit.of(
            ApiJson.decode(
                ApiJson.encode(Objects.requireNonNull(answer.get())), DownloadJson.class),
            TestLogins.WITHOUT_TUNNELS);
    AgentTransferPermit.OfferedDisk disk = honest.disks().get(0);
    // The wrong certificate makes the client ask for another offer.
    AgentTransferPermit first =
        new AgentTransferPermit(
            honest.agent(),
            ProxySettings.NONE,
            "0".repeat(64),
            List.of(
                new AgentTransferPermit.OfferedDisk(
                    disk.snapshotId(),
                    SnapshotGeometry.ofSize(512),
                    disk.ticket(),
                    disk.digest(),
                    disk.uploaded())));
    DiskDownload download =
        new DiskDownload(
            new DiskDownload.DownloadSettings(
                first, () -> honest, 1, Duration.ofMinutes(1), TransferMode.PLAIN),
            0);

    assertThatThrownBy(() -> download.hashes((done, total) -> {}))
        .hasMessageContaining("another size");
  }
}
