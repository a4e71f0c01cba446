package io.sealift.coordinator.backup;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** Finds the records that have made the head office's backup too large to send to the sites. */
final class BackupSizeAnalysis {
  private BackupSizeAnalysis() {}

  /**
   * Describes the group of journal records that takes the most bytes, such as {@code the jobs of
   * account acme}. Reads all entities.
   */
  static String largestGroup(Collection<Entity> entities) {
    Map<String, Long> bytesByGroup = new TreeMap<>();
    entities.forEach(entity ->
        bytesByGroup.merge(groupOf(entity), (long) JournalCodec.encode(entity).length, Long::sum));
    return bytesByGroup.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse("the settings");
  }

  private static String groupOf(Entity entity) {
    return switch (entity) {
      case FollowingHost host ->
          "the host reports of account %s in %s".formatted(host.account(), host.report().region());
      case Hold hold -> "the holds of access key " + String.join(", ", hold.accessKeys());
      case RegionKey key -> "the keys of region " + key.description().region();
      case CopyJob job -> "the jobs of account " + job.account();
      case TargetCopy target -> "the jobs of account " + target.account();
      case Image image -> "the images of account " + image.account();
      case Snapshot snapshot -> "the images of account " + snapshot.account();
      // Group other records by the first two path elements of their journal key: the record type
      // and, for aliases, groups and names, the account.
      default -> "the records " + entity.key().replaceFirst("^([^/]+/([^/]+/)?).*", "$1");
    };
  }
}
