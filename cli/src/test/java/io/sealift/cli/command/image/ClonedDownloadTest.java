package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.TestLogins;
import io.sealift.cli.WithTransfers;
import io.sealift.client.ApiJson;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.client.transfer.DiskDownload;
import io.sealift.client.transfer.PartialExportFile;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.message.TransferMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A host downloads the second version of a disk, while the first one is in its cache. */
@Tag("gate")
class ClonedDownloadTest extends WithTransfers {
  /** Smaller files are not cloned. */
  private static final int BLOCKS = (17 << 20) / BLOCK;

  private static final int LAST_BYTES = 512;

  @ParameterizedTest
  @CsvSource({"xfs, true", "ext4, false"})
  void onlyAFileSystemWithoutReflinksGetsUnchangedBlocksAgain(String type, boolean hasReflinks)
      throws Exception {
    assumeMachine(
        Files.isWritable(Path.of("/dev/loop-control"))
            && Files.readString(Path.of("/proc/filesystems")).contains(type),
        "needs loop devices and " + type);
    shell(
        "truncate -s 320M volume && mkfs.%s -q volume && mkdir cache && mount -o loop volume cache"
            .formatted(type));
    try {
      Path cached = directory.resolve("cache/web.qcow2");
      Path disk =
          disk(
              "web.raw",
              (long) BLOCKS * BLOCK + LAST_BYTES,
              IntStream.rangeClosed(1, BLOCKS).toArray());
      // One block of the cache is damaged, and a hook has kept the file under another name.
      shell(
          "qemu-img convert -f raw -O qcow2 web.raw cache/web.qcow2 && qemu-io -c 'write 1M 1'"
              + " cache/web.qcow2");
      shell("ln cache/web.qcow2 cache/kept && cp cache/kept before && sync -f cache");
      change(disk, 0); // A new block moves all others in the qcow2 file.
      change(disk, 5);
      importing(disk);
      long freeBefore = cached.toFile().getFreeSpace();

      long received = download(cached);

      shell(
          "qemu-img check cache/web.qcow2 && qemu-img compare -F raw cache/web.qcow2 web.raw && cmp"
              + " cache/kept before");
      assertThat(received).isBetween(3L * BLOCK, 3L * BLOCK + LAST_BYTES);
      assertThat(freeBefore - cached.toFile().getFreeSpace() < Files.size(disk) / 2)
          .isEqualTo(hasReflinks);
    } finally {
      shell("umount --lazy cache");
    }
  }

  private long download(Path file) throws Exception {
    AtomicReference<JsonNode> answer = new AtomicReference<>();
    proxy.alter("POST /v1/images/.*/download", answer::set);
    exported("golden:1", directory.resolve("exported.raw"));
    AgentTransferPermit permit =
        AgentTransferPermit.of(
            ApiJson.decode(
                ApiJson.encode(Objects.requireNonNull(answer.get())), DownloadJson.class),
            TestLogins.WITHOUT_TUNNELS);
    var download =
        new DiskDownload(
            new DiskDownload.DownloadSettings(
                permit, () -> permit, 2, Duration.ofMinutes(1), TransferMode.PLAIN),
            0);
    TransferProgress silent = (done, total) -> {};
    try (var part =
        PartialExportFile.open(
            file.resolveSibling("part"),
            download.hashes(silent),
            download.layout(ImageFormat.QCOW2, silent))) {
      download.toFile(part, part.cloneFrom(file), silent);
      part.publish(file, true);
    }
    return download.receivedBytes();
  }
}
