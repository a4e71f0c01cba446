package io.sealift.net.kafka;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that Kafka has share groups, and that they are enabled. Otherwise everything would start,
 * but no agent would ever get a task.
 */
public final class KafkaFeatureCheck {
  /** The first release whose share groups can hand out one record at a time (KIP-1206). */
  public static final String MIN_VERSION = "4.2";

  /**
   * The {@code metadata.version} level 4.2-IV0. Kafka's admin client shows neither a broker's
   * release nor its protocol versions, so the highest level that the broker supports stands for
   * them.
   */
  private static final int MIN_METADATA_LEVEL = 28;

  private static final String SHARE_FEATURE = "share.version";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private KafkaFeatureCheck() {}

  /**
   * Checks every broker, and the features that are enabled in the cluster.
   *
   * @throws IOException with a one-line message, if a broker is too old, share groups are disabled,
   *     or Kafka does not answer
   */
  public static void require(KafkaSettings kafka) throws IOException, InterruptedException {
    try (Admin admin = Admin.create(kafka.admin())) {
      require(admin);
    } catch (KafkaException e) {
      throw ClusterProvisioner.provisioningFailure(e);
    }
  }

  static void require(Admin admin) throws InterruptedException {
    for (Node broker : AdminFutures.await(admin.describeCluster().nodes())) {
      var options = new DescribeFeaturesOptions().nodeId(broker.id());
      FeatureMetadata features =
          AdminFutures.await(admin.describeFeatures(options).featureMetadata());
      String address = broker.host() + ":" + broker.port();
      @Nullable SupportedVersionRange levels = features.supportedFeatures().get("metadata.version");
      if (levels == null || levels.maxVersion() < MIN_METADATA_LEVEL) {
        throw new UnsupportedVersionException(
            "the broker at %s is too old; upgrade it to Kafka %s or newer"
                .formatted(address, MIN_VERSION));
      }
      @Nullable FinalizedVersionRange enabled = features.finalizedFeatures().get(SHARE_FEATURE);
      if (enabled == null || enabled.maxVersionLevel() < 1) {
        throw new UnsupportedVersionException(
            "share groups are disabled; to enable them: kafka-features.sh --bootstrap-server %s --command-config FILE upgrade --feature %s=1"
                .formatted(address, SHARE_FEATURE));
      }
    }
  }

  /** Returns what Kafka lacks. Empty if it lacks nothing, or does not answer. */
  public static Optional<String> findProblem(KafkaSettings kafka) throws InterruptedException {
    try (Admin admin = Admin.create(kafka.admin(TIMEOUT))) {
      require(admin);
      return Optional.empty();
    } catch (KafkaException e) {
      return e instanceof UnsupportedVersionException
          ? Optional.ofNullable(e.getMessage())
          : Optional.empty();
    }
  }
}
