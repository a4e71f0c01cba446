package io.sealift.agent.store.file;

import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.SegmentStoreContract;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.testing.LoopDisk;
import io.sealift.model.AgentId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The store's contract on real file systems. Needs the right to mount. */
class FileSystemsIT {
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class OnDisk extends SegmentStoreContract {
    @AutoClose private final LoopDisk disk;
    private int test;

    OnDisk(String type, Path directory) throws IOException {
      disk = LoopDisk.mount(type, directory.resolve("disk"));
    }

    @AfterEach
    void useAnotherDirectory() {
      test++;
    }

    @Override
    protected SegmentStore open() throws StoreException {
      DirectoryStoreLocation location =
          new DirectoryStoreLocation(disk.root().resolve("store-" + test));
      location.check(new AgentId("north-1"));
      return location.open(0);
    }

    @Override
    protected boolean hasHardLinks() {
      return true;
    }

    @Override
    protected boolean keepsParts() {
      return hasHardLinks();
    }
  }

  @Nested
  class Ext4 extends OnDisk {
    Ext4(@TempDir Path directory) throws IOException {
      super("ext4", directory);
    }
  }

  @Nested
  class Xfs extends OnDisk {
    Xfs(@TempDir Path directory) throws IOException {
      super("xfs", directory);
    }
  }

  @Nested
  class Exfat extends OnDisk {
    Exfat(@TempDir Path directory) throws IOException {
      super("exfat", directory);
    }

    @Override
    protected boolean hasHardLinks() {
      return false;
    }
  }
}
