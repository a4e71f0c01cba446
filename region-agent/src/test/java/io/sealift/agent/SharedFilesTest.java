package io.sealift.agent;

import static io.sealift.agent.VersionSeries.BLOCK;
import static io.sealift.agent.VersionSeries.BLOCKS;
import static io.sealift.agent.VersionSeries.SEGMENT;
import static io.sealift.agent.VersionSeries.changed;
import static io.sealift.agent.VersionSeries.id;
import static io.sealift.agent.VersionSeries.path;
import static io.sealift.agent.VersionSeries.receipts;
import static io.sealift.agent.VersionSeries.usedBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotVerificationProblem;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Versions of one disk share the files of their unchanged blocks. */
@Tag("gate")
class SharedFilesTest {
  private static final int HEAD = 144 + BLOCKS * 52;
  private static final int OVERLAY_HEAD = HEAD + BLOCKS * 40 + 48;

  @TempDir Path directory;

  private final byte[] first = TwoVersions.random(4 * SEGMENT, 1);
  private VersionSeries series;
  private TestRegion north;
  private TestRegion south;

  @BeforeEach
  void start() throws Exception {
    series = new VersionSeries(directory);
    north = series.cluster.north;
    south = series.cluster.south;
    series.released(1, 0, first);
  }

  @AfterEach
  void stop() {
    series.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "COMPACT"})
  void theSecondVersionStoresOnlyItsChangedBlocksAndEqualSegmentsGetNoTask(TransferMode transfer)
      throws Exception {
    series.cluster.transfer = transfer;
    long before = usedBytes(south);
    byte[] second = changed(first, 3, 5);

    List<SegmentSealed> tasks = series.released(2, 1, second);

    assertThat(tasks).singleElement().matches(task -> task.receipt().segment() == 0);
    for (TestRegion region : List.of(north, south)) {
      assertThat(usedBytes(region) - before).isEqualTo(OVERLAY_HEAD + 2 * BLOCK);
      series.assertWhole(region, 1, first);
      series.assertWhole(region, 2, second);
    }
    assertThat(south.reporter.published(ReportMessage.TargetCommitted.class).getLast().snapshots())
        .singleElement()
        .satisfies(snapshot -> {
          long manifest = Files.size(FakeCoordinator.manifest(south, id(2)));
          assertThat(snapshot.addedBytes()).contains(manifest + OVERLAY_HEAD + 2 * BLOCK);
          assertThat(snapshot.storedBytes()).isEqualTo(manifest + before);
        });
  }

  @Test
  void anOverlayRefersToABaseAndNeverToAnotherOverlay() throws Exception {
    byte[] second = changed(first, 3);
    byte[] third = changed(second, 9);
    series.released(2, 1, second);
    series.released(3, 2, third);

    SegmentReceipt receipt = receipts(south, id(3)).getFirst();
    assertThat(receipt.baseFile()).contains(receipts(south, id(1)).getFirst().file());
    assertThat(receipt.file().bytes()).isEqualTo(OVERLAY_HEAD + 2 * BLOCK);
    series.assertWhole(south, 3, third);
  }

  @Test
  void aSegmentThatDiffersInMoreThanHalfGetsItsOwnFileWhichIsTheNextBase() throws Exception {
    byte[] second = changed(first, IntStream.range(0, BLOCKS / 2 + 1).toArray());
    series.released(2, 1, second);
    series.released(3, 2, changed(second, 0));

    SegmentReceipt own = receipts(south, id(2)).getFirst();
    assertThat(own.linkedFiles()).isEmpty();
    assertThat(receipts(south, id(3)).getFirst().baseFile()).contains(own.file());
  }

  @Test
  void aBaseOfWhichLittleIsLeftIsNotKept() throws Exception {
    byte[] second = changed(first, 0);
    Arrays.fill(second, 4 * BLOCK, SEGMENT, (byte) 0);

    series.released(2, 1, second);

    assertThat(receipts(south, id(2)).getFirst().linkedFiles()).isEmpty();
  }

  @Test
  void aDiskThatHasGrownSharesItsOldSegments() throws Exception {
    byte[] second = Arrays.copyOf(first, 5 * SEGMENT + 100);
    second[5 * SEGMENT] = 1;

    assertThat(series.released(2, 1, second))
        .singleElement()
        .matches(task -> task.receipt().segment() == 5);
    series.assertWhole(south, 2, second);
  }

  @Test
  void deletingVersionsLeavesTheOthersWholeAndNoFileBehind() throws Exception {
    byte[] second = changed(first, 3);
    byte[] third = changed(second, BLOCKS + 1);
    series.released(2, 1, second);
    series.released(3, 2, third);

    series.delete(south, 2);
    series.assertWhole(south, 1, first);
    series.delete(south, 1);
    series.assertWhole(south, 3, third);
    series.delete(south, 3);

    assertThat(south.directory.resolve("store/snapshots")).isEmptyDirectory();
  }

  @Test
  void theOlderVersionMayBeDeletedDuringACopy() throws Exception {
    byte[] second = changed(first, 3);
    VersionSeries.Copy copy = series.linked(series.imported(2, 1, second), 1);

    series.delete(south, 1);
    series.finish(copy);

    assertThat(copy.linked()).hasSize(3);
    series.assertWhole(south, 2, second);
  }

  @Test
  void aFirstCopyOfASharedVersionIsSentFromItsFilesAndStandsAlone() throws Exception {
    byte[] second = changed(first, 0, 3, BLOCKS - 1, BLOCKS + 2);
    series.imported(2, 1, second);
    SourceSnapshot source = series.imported(3, 2, changed(second, 4));
    series.delete(north, 1);
    series.delete(north, 2);

    series.finish(series.linked(source, 0));

    assertThat(receipts(south, id(3))).allMatch(receipt -> receipt.linkedFiles().isEmpty());
    series.assertWhole(south, 3, changed(second, 4));
  }

  @Test
  void aCheckBeforeLinkingKeepsDamageOutOfTheNewVersion() throws Exception {
    SealedCopyTest.flip(path(north, 1, receipts(north, id(1)).get(1).file()), HEAD + 10);
    series.sharing = FileSharing.AFTER_CHECK;
    long before = usedBytes(north);

    series.imported(2, 1, first);

    assertThat(series.verify(north, 2).problems()).isEmpty();
    assertThat(usedBytes(north) - before)
        .as("an overlay with the damaged block")
        .isEqualTo(OVERLAY_HEAD + BLOCK);
    assertThat(north.reporter.hints(ReportMessage.DamageSuspected.class))
        .anyMatch(hint -> hint.snapshotId().equals(id(1)) && hint.segment() == 1);
  }

  @Test
  void aMissingFileIsNeverLinked() throws Exception {
    Files.delete(path(south, 1, receipts(south, id(1)).get(2).file()));

    assertThat(series.released(2, 1, first))
        .singleElement()
        .matches(task -> task.receipt().segment() == 2);
    series.assertWhole(south, 2, first);
  }

  @Test
  void aScrubReadsASharedFrameOnce() throws Exception {
    series.released(2, 1, changed(first, 3, 5));

    assertThat(series.verify(south, 1, 2).blocks()).isEqualTo(4 * BLOCKS + 2);
  }

  @Test
  void aScrubReadsAFileThatWasCopiedWithoutItsLinks() throws Exception {
    series.released(2, 1, first);
    Path file = path(south, 2, receipts(south, id(2)).getFirst().file());
    Files.move(
        Files.copy(file, directory.resolve("copy")), file, StandardCopyOption.REPLACE_EXISTING);
    SealedCopyTest.flip(file, HEAD + 10);

    assertThat(series.verify(south, 1, 2).problems())
        .extracting(SnapshotVerificationProblem::snapshotId)
        .containsExactly(id(2));
  }

  @Test
  void damageInASharedFileIsReportedForExactlyTheVersionsThatUseItsBlock() throws Exception {
    byte[] second = changed(first, 3);
    series.released(2, 1, second);
    series.released(3, 2, changed(second, 0));
    SealedCopyTest.flip(path(south, 1, receipts(south, id(1)).getFirst().file()), HEAD + 10);

    assertThat(series.verify(south, 1, 2, 3).problems())
        .extracting(SnapshotVerificationProblem::snapshotId)
        .containsExactly(id(1), id(2));
  }
}
