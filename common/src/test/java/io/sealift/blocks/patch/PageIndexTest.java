package io.sealift.blocks.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PageIndexTest {
  private static final int PAGES = 100_000;

  @Test
  void aFullIndexFindsAllItsPagesAndAlmostNothingElse() {
    PageIndex index = new PageIndex(PAGES);
    long[] fingerprints = new SplittableRandom(1).longs(2 * PAGES).toArray();
    for (int page = 0; page < PAGES; page++) {

      index.add(fingerprints[page], place(page));
    }

    index.add(fingerprints[PAGES], 1);

    int wrong = 0;
    for (int page = 0; page < PAGES; page++) {
      wrong += index.find(fingerprints[page]) == place(page) ? 0 : 1;
      wrong += index.find(fingerprints[PAGES + page]) == -1 ? 0 : 1;
    }
    assertThat(wrong).isLessThan(10);
  }

  /** Spreads the pages over a disk of 16 TiB. */
  private static long place(int page) {
    return 0xFFFF_FFFFL - page * 40_000L;
  }
}
