package io.sealift.agent.store;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.store.file.FileStore;
import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit of the transfer cache, and when its files are deleted. The files here are sparse. */
class TransferCacheTest {
  private static final SnapshotId NEWER = new SnapshotId("s-2");
  private static final SnapshotId OLDER = new SnapshotId("s-1");
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  /** With this reserve, no byte is free, whatever other programs do. */
  private static final long FULL = Long.MAX_VALUE;

  @TempDir Path directory;
  private SegmentStore store;
  private TransferCache cache;
  private int files;

  @BeforeEach
  void open() throws Exception {
    store = new FileStore(directory, 0);
    cache = store.cache();
    store.prepare(NEWER);
    store.prepare(OLDER);
  }

  /** Creates a file that was used a second after the last one. */
  private Path created(Path path, long bytes) throws IOException {
    try (RandomAccessFile file =
        new RandomAccessFile(cache.directory().resolve(path).toFile(), "rw")) {
      file.setLength(bytes);
    }
    return Files.setLastModifiedTime(path, FileTime.from(START.plusSeconds(files++)));
  }

  private Path patch(long bytes) throws IOException {
    return created(cache.patchPath(NEWER, files, OLDER.value()), bytes);
  }

  private Path part(long bytes) throws IOException {
    return created(cache.newPart(NEWER, new SegmentFileName(files, new AttemptId("a-1"))), bytes);
  }

  private List<Path> patches(int count, long bytes) throws IOException {
    List<Path> patches = new ArrayList<>();
    while (patches.size() < count) {
      patches.add(patch(bytes));
    }
    return patches;
  }

  private List<Path> left() throws IOException {
    try (Stream<Path> all = Files.list(cache.directory())) {
      return all.toList();
    }
  }

  @Test
  void theFilesTakeATenthOfTheDiskAndThoseUnusedLongestGoFirst() throws Exception {
    long total = directory.toFile().getTotalSpace();
    List<Path> patches = patches(6, total / 25);
    Files.setLastModifiedTime(patches.get(0), FileTime.from(START.plusSeconds(60)));
    assertThat(cache.hasRoom(0)).isFalse();

    assertThat(cache.makeRoom(total / 100)).isTrue();

    assertThat(left()).containsExactlyInAnyOrder(patches.get(0), patches.get(5));
  }

  @Test
  void theFilesTakeNoMoreThanStaysFreeBesideThem() throws Exception {
    List<Path> patches = patches(6, 100);

    assertThat(new FileStore(directory, FULL).cache().makeRoom(100)).isTrue();

    assertThat(left()).containsExactlyInAnyOrderElementsOf(patches.subList(4, 6));
  }

  @Test
  void aFileThatNeverFitsDisplacesNothing() throws Exception {
    Path patch = patch(100);

    assertThat(cache.makeRoom(directory.toFile().getTotalSpace() / 9)).isFalse();

    assertThat(patch).exists();
  }

  @Test
  void onlyAsManyFilesGiveWayAsAreNeeded() throws Exception {
    List<Path> patches = patches(3, 100);

    new FileStore(directory, FULL).cache().evictFor(150);

    assertThat(left()).containsExactly(patches.get(2));
  }

  @Test
  void patchesGiveWayToAWriterBeforeTheBlocksOfAttemptsDo() throws Exception {
    part(100);
    Path newestPart = part(100);
    Path patch = patch(100);
    store.create(NEWER, 9, new AttemptId("a-2")).close();
    cache.deleteParts(NEWER, 9);
    assertThat(patch).exists();

    SegmentStore full = new FileStore(directory, FULL);
    assertThatThrownBy(() -> full.create(NEWER, 9, new AttemptId("a-3")))
        .hasMessageContaining("no space left");

    assertThat(left()).containsExactly(newestPart);
  }

  @Test
  void theSweepDeletesTheFilesOfSnapshotsThatAreGone() throws Exception {
    Path kept = patch(100);
    Path fingerprintBased = created(cache.patchPath(NEWER, 0, "pages_south_s-9"), 100);
    created(cache.patchPath(NEWER, 0, "s-9"), 100);
    created(cache.patchPath(new SnapshotId("s-9"), 0, OLDER.value()), 100);

    cache.sweep(store, START);

    assertThat(left()).containsExactlyInAnyOrder(kept, fingerprintBased);
  }

  @Test
  void theSweepDeletesUnfinishedFilesAfterAWeek() throws Exception {
    Path patch = patch(100);
    part(100);
    created(cache.draftPath(patch), 100);

    cache.sweep(store, START.plus(Duration.ofDays(6)));
    assertThat(left()).hasSize(3);
    cache.sweep(store, START.plus(Duration.ofDays(8)));
    assertThat(left()).containsExactly(patch);
  }

  @Test
  void fingerprintsStayAsLongAsTheirSnapshot() throws Exception {

    Path pages = created(cache.pagesPath(NEWER), 100);

    created(cache.pagesPath(new SnapshotId("s-9")), 100);

    cache.sweep(store, START.plus(Duration.ofDays(400)));

    assertThat(left()).containsExactly(pages);
  }

  @Test
  void theSweepKeepsTheLimit() throws Exception {
    List<Path> patches = patches(4, 100);

    new FileStore(directory, FULL).cache().sweep(store, START);

    assertThat(left()).containsExactlyInAnyOrderElementsOf(patches.subList(2, 4));
  }

  @Test
  void emptyPartsDoNotDisplaceOneWithBlocks() throws Exception {
    Path withBlocks = part(100);
    for (int i = 0; i < 70; i++) {
      part(0);
    }

    assertThat(left()).hasSize(64).contains(withBlocks);
  }

  @Test
  void onlyTheNewest64PartsStay() throws Exception {
    List<Path> all = new ArrayList<>(List.of(patch(100)));
    for (int i = 0; i < 70; i++) {
      all.add(part(100));
    }

    all.subList(1, 7).clear();
    assertThat(left()).hasSize(1 + 64).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void theSweepDeletesThePatchesForOneSiteAfterAWeek() throws Exception {
    Path shared = patch(100);
    created(cache.patchPath(NEWER, 0, "pages_south_s-9"), 100);

    cache.sweep(store, START.plus(Duration.ofDays(8)));

    assertThat(left()).containsExactly(shared);
  }

  @Test
  void theBlocksOfAttemptsDoNotCountAgainstTheLimitOfPatches() throws Exception {
    Path large = part(directory.toFile().getTotalSpace() / 5);

    cache.sweep(store, START);

    assertThat(large).exists();
  }

  @Test
  void aWriterMayUseTheReserveWhileItTakesOverKeptBlocks() throws Exception {
    long gib = 1L << 30;
    long free = directory.toFile().getUsableSpace();
    assumeMachine(free > 4 * gib, "needs 4 GiB of free space");
    TransferCache full = new FileStore(directory, free + gib).cache();

    Runnable end = full.borrowReserve(2 * gib).orElseThrow();
    full.requireRoom();
    end.run();

    assertThatThrownBy(full::requireRoom).isInstanceOf(IOException.class);
    assertThat(full.borrowReserve(Long.MAX_VALUE / 2)).isEmpty();
  }

  @Test
  @SuppressWarnings("try") // The attempt only has to be open.
  void theNextAttemptDeletesTheFileOfAKilledOneButNotOfARunningOne() throws Exception {
    SegmentFileName killed = new SegmentFileName(0, new AttemptId("a-1"));
    try (var _ = store.create(NEWER, 0, new AttemptId("a-2"));
        Stream<Path> all = Files.walk(directory)) {
      Path own = all.filter(file -> file.toString().endsWith(".part")).findAny().orElseThrow();
      Path abandoned =
          Files.createFile(
              own.resolveSibling(String.valueOf(own.getFileName()).replace("a-2", "a-1")));
      Path kept = created(cache.newPart(NEWER, killed), 100);

      store.create(NEWER, 0, new AttemptId("a-3")).close();

      assertThat(abandoned).doesNotExist();
      assertThat(List.of(own, kept)).allMatch(Files::exists);
    }
  }
}
