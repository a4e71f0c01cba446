package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.attempt.PageIndexes;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.SealId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.delta.Pages;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An older version has five times as many pages as its index can hold. */
class SmallIndexTest {
  private static final SnapshotId OLD = new SnapshotId("s-old");
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(1 << 20, 1 << 16, 1 << 18);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {0, 62, 251})
  void fivePagesInARowAreFoundAtAnyPlace(int first) throws Exception {
    byte[] old = new byte[1 << 20];
    new Random(1).nextBytes(old);
    byte[] newer = new byte[7 * Pages.BYTES];
    Arrays.fill(newer, (byte) 1);
    System.arraycopy(old, first * Pages.BYTES, newer, Pages.BYTES, 5 * Pages.BYTES);
    Pages pages = new Pages(OLD);
    try (TestCluster cluster = new TestCluster(directory)) {
      TestRegion north = cluster.north;
      cluster.imported(north, OLD.value(), GEOMETRY, old);
      var snapshots =
          new CommittedSnapshots(
              north.region, north.services.store(), north.kms, (snapshot, segment) -> {});
      var use = new PageIndexes.Use(OLD, new SealId("c-1"), new CopyJobId("j-1"));
      try (BaseDisk base = BaseDisk.open(snapshots, Optional.of(OLD), GEOMETRY)) {
        long[] places =
            base.find(
                pages.fingerprints(newer, newer.length),
                PageIndexes.ofBytes(52 * 8),
                use,
                pages,
                StopSignal.NONE);

        assertThat(places)
            .containsExactly(-1, first, first + 1, first + 2, first + 3, first + 4, -1);
      }
    }
  }
}
