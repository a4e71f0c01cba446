package io.sealift.agent.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.SegmentStoreContract;
import io.sealift.agent.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStoreTest extends SegmentStoreContract {
  @TempDir Path directory;

  @Override
  protected SegmentStore open() throws StoreException {
    return new FileStore(directory, 0);
  }

  @Override
  protected boolean hasHardLinks() {
    return true;
  }

  @Test
  void theFileOfAKilledAttemptIsNotRetained() throws Exception {
    SegmentStore store = open();
    store.prepare(SNAPSHOT);
    Path left = Files.createFile(directory.resolve("snapshots/s-1/00000000-a-2.seg.part"));
    store.commit(SNAPSHOT, new byte[] {1});

    store.retain(SNAPSHOT, Set.of());

    assertThat(left).doesNotExist();
  }

  @Test
  void aDiskErrorIsNoDamageWhileTheStoreTakesNoWrites(@TempDir Path parent) throws Exception {
    SegmentStore working = new FileStore(parent.resolve("store"), 0);
    StoreException error =
        StoreException.ofSegment("segment 0", new IOException("Input/output error"));
    working.requireAvailable(error);

    Files.move(parent.resolve("store"), parent.resolve("away"));

    assertThatThrownBy(() -> working.requireAvailable(error))
        .isInstanceOfSatisfying(
            StoreException.class, refused -> assertThat(refused.isDamage()).isFalse());
  }

  @Test
  void anUnreadableStoreIsNeitherEmptyNorUnfinished() throws Exception {
    SegmentStore store = open();
    Path snapshots = directory.resolve("snapshots");
    Files.delete(snapshots);
    Files.createSymbolicLink(snapshots, snapshots);

    assertThatThrownBy(() -> store.isCommitted(SNAPSHOT)).isInstanceOf(StoreException.class);
    assertThatThrownBy(new DirectoryStoreLocation(directory)::isEmpty)
        .isInstanceOf(StoreException.class);
    Files.delete(snapshots);
  }
}
