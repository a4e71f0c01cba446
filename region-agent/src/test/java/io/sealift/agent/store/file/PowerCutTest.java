package io.sealift.agent.store.file;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.agent.testing.RealDisk;
import io.sealift.model.AttemptId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power of a small disk: a copy of the disk holds only the synced files. Needs the right
 * to mount, and is skipped without it.
 */
class PowerCutTest {
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-1");

  @TempDir(factory = RealDisk.class)
  Path directory;

  private Path disk = Path.of("");
  private Path afterwards = Path.of("");

  @BeforeEach
  void mount() throws Exception {
    disk = Files.createDirectory(directory.resolve("disk"));
    afterwards = Files.createDirectory(directory.resolve("afterwards"));
    // The file system itself syncs every 5 seconds, which would hide a missing sync.
    requirePrograms("mkfs.ext4");
    assumeMachine(
        run("truncate -s 16M image && mkfs.ext4 -q image && mount -o loop,commit=300 image disk"),
        "needs ext4 and the right to mount");
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount afterwards");
    run("umount disk");
  }

  private boolean run(String command) throws Exception {
    try {
      Process process =
          new ProcessBuilder("sh", "-c", command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      return process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  private void cutPower() throws Exception {
    assertThat(run("cp image copy && mount -o loop copy afterwards")).isTrue();
  }

  @Test
  void aSnapshotWhosePreparerDiedIsDurableOncePrepared() throws Exception {
    FileStore store = new FileStore(disk, 0);
    Files.createDirectory(disk.resolve("snapshots/s-1"));

    store.prepare(SNAPSHOT);

    cutPower();
    assertThat(afterwards.resolve("snapshots/s-1")).isDirectory();
  }

  @Test
  void aManifestWhoseWriterDiedIsDurableOnceItIsReported() throws Exception {
    FileStore store = new FileStore(disk, 0);
    store.prepare(SNAPSHOT);
    Path manifest = disk.resolve("snapshots/s-1/manifest.json");
    Files.writeString(manifest, "first");

    assertThat(store.commit(SNAPSHOT, new byte[] {1})).asString().isEqualTo("first");

    cutPower();
    assertThat(afterwards.resolve("snapshots/s-1/manifest.json")).exists();
  }

  @Test
  void aSegmentFileIsDurableOnceItIsComplete() throws Exception {
    FileStore store = new FileStore(disk, 0);
    store.prepare(SNAPSHOT);
    try (WritableSegmentFile file = store.create(SNAPSHOT, 0, new AttemptId("a-1"))) {
      file.write(ByteBuffer.wrap(new byte[] {7}), 0);
      file.complete();

      cutPower();
    }
    assertThat(afterwards.resolve("snapshots/s-1/00000000-a-1.seg"))
        .hasBinaryContent(new byte[] {7});
  }

  @Test
  void aSegmentFileWhoseWriterDiedAfterTheRenameIsDurableOnceItIsListed() throws Exception {
    FileStore store = new FileStore(disk, 0);
    store.prepare(SNAPSHOT);
    Files.createFile(disk.resolve("snapshots/s-1/00000000-a-1.seg"));

    assertThat(store.files(SNAPSHOT, 0)).hasSize(1);

    cutPower();
    assertThat(afterwards.resolve("snapshots/s-1/00000000-a-1.seg")).exists();
  }

  @Test
  void aLinkIsDurableOnceItIsSynced() throws Exception {
    FileStore store = new FileStore(disk, 0);
    SnapshotId newer = new SnapshotId("s-2");
    store.prepare(SNAPSHOT);
    Files.createFile(disk.resolve("snapshots/s-1/00000000-a-1.seg"));
    store.prepare(newer);

    store.link(SNAPSHOT, newer, new SegmentFileName(0, new AttemptId("a-1")), StopSignal.NONE);
    store.syncLinks(newer);

    cutPower();
    assertThat(afterwards.resolve("snapshots/s-2/00000000-a-1.seg")).exists();
  }

  @Test
  void aStoreKeepsItsIdFromItsFirstSecond() throws Exception {
    StoreIdentityFile identityFile =
        StoreIdentityFile.open(
            new DirectoryStoreLocation(disk), new RegionId("north"), new RandomIdSource());

    cutPower();
    assertThat(new DirectoryStoreLocation(afterwards).identity()).contains(identityFile.identity());
  }
}
