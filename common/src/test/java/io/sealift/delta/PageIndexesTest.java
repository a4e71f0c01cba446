package io.sealift.delta;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.copy.StopSignal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageIndexesTest {
  private static final long FINGERPRINT = 0x1234_5678_9ABC_DEF0L;
  private final PageIndexes indexes = PageIndexes.ofBytes(1_000 * PageIndex.BYTES_PER_PAGE);
  private final List<String> read = new ArrayList<>();

  private PageIndex of(String base, String source, long pages) throws Exception {
    return indexes.of(
        new PageIndexes.Use(base, new Pages(source.hashCode())),
        () -> pages,
        (index, stop) -> {
          read.add(base);
          index.add(FINGERPRINT, 7);
        },
        StopSignal.NONE);
  }

  /** Segments of both disks of an image arrive in turn. */
  @Test
  void eachOfTwoOlderVersionsIsReadOnce() throws Exception {
    for (int segment = 0; segment < 3; segment++) {
      assertThat(of("s-system", "c-1", 500).find(FINGERPRINT)).isEqualTo(7);
      assertThat(of("s-data", "c-2", 500).find(FINGERPRINT)).isEqualTo(7);
    }
    assertThat(read).containsExactly("s-system", "s-data");
  }

  @Test
  void twoDisksWithOneOlderVersionHaveTheirOwnFingerprints() throws Exception {
    assertThat(of("s-old", "c-1", 10)).isNotSameAs(of("s-old", "c-2", 10));
  }

  @Test
  void aLargeDiskTakesNoMoreThanTheLimit() throws Exception {
    assertThat(of("s-large", "c-1", Long.MAX_VALUE).pages()).isEqualTo(1_000);
  }

  @Test
  void aDiskOf100GiBLeavesRoomForOthers() throws Exception {
    PageIndexes large = PageIndexes.ofBytes(128 << 20);
    for (String base : List.of("s-one", "s-two")) {
      PageIndexes.Use use = new PageIndexes.Use(base, new Pages(1));

      PageIndex index = large.of(use, () -> 25 << 20, (empty, stop) -> {}, StopSignal.NONE);

      assertThat(index.pages() * PageIndex.BYTES_PER_PAGE).isEqualTo(64 << 20);
    }
  }

  @Test
  void anotherDiskIsNotReadWhileThereIsNoRoomForItsIndex() throws Exception {
    assertThat(of("s-large", "c-1", 900).pages()).isEqualTo(900);

    assertThat(of("s-other", "c-2", 900).find(FINGERPRINT)).isEqualTo(-1);
    assertThat(of("s-large", "c-1", 900).find(FINGERPRINT)).isEqualTo(7);
    assertThat(read).containsExactly("s-large");
  }
}
