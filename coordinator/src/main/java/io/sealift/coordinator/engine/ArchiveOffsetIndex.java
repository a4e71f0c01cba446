package io.sealift.coordinator.engine;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The Kafka offsets of one account's archived jobs or operations. Not thread-safe. */
final class ArchiveOffsetIndex {
  /**
   * How many successful jobs of replication rules stay in the index, in about 5 MB. With 30 sites
   * and ten releases a day, that is two months. All other jobs stay for ever.
   */
  static final int MAX_RULE_JOBS = 20_000;

  private final Map<String, Long> byId = new HashMap<>();
  private final NavigableSet<Long> offsets = new TreeSet<>();
  private final Set<String> ruleJobs = new LinkedHashSet<>();
  private boolean hasEvicted;

  /** Adds a record. It replaces an older one, because a restore can archive a job again. */
  void put(String id, Long offset, boolean isRuleJob) {
    remove(id);
    byId.put(id, offset);
    offsets.add(offset);
    if (isRuleJob) {
      ruleJobs.add(id);
    }
    if (ruleJobs.size() > MAX_RULE_JOBS) {
      remove(ruleJobs.iterator().next());
      hasEvicted = true;
    }
  }

  private void remove(String id) {
    Optional.ofNullable(byId.remove(id)).ifPresent(offsets::remove);
    ruleJobs.remove(id);
  }

  Optional<Long> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  List<Long> newestFirst(int skipped, int limit) {
    return offsets.descendingSet().stream().skip(skipped).limit(limit).toList();
  }

  int size() {
    return offsets.size();
  }

  Optional<String> truncationNotice() {
    return hasEvicted
        ? Optional.of(
            "the archive shows only the newest " + MAX_RULE_JOBS + " successful jobs of rules")
        : Optional.empty();
  }
}
