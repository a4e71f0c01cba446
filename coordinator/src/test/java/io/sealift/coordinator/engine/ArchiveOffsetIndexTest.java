package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ArchiveOffsetIndexTest {
  private final ArchiveOffsetIndex index = new ArchiveOffsetIndex();

  @Test
  void theJobsOfRulesDisplaceOnlyEachOther() {
    index.put("j-user", 0L, false);
    for (long offset = 1; offset <= ArchiveOffsetIndex.MAX_RULE_JOBS + 1; offset++) {
      index.put("j-" + offset, offset, true);
    }

    assertThat(index.find("j-1")).isEmpty();
    assertThat(index.truncationNotice().orElseThrow()).contains("newest 20000");
    assertThat(index.newestFirst(ArchiveOffsetIndex.MAX_RULE_JOBS - 1, 5)).containsExactly(2L, 0L);
  }

  @Test
  void aJobThatIsArchivedAgainIsListedOnce() {
    index.put("j-a", 1L, true);
    index.put("j-b", 2L, true);
    index.put("j-a", 3L, true);

    assertThat(index.newestFirst(0, 5)).containsExactly(3L, 2L);
    assertThat(index.find("j-a")).contains(3L);
    assertThat(index.truncationNotice()).isEmpty();
  }
}
