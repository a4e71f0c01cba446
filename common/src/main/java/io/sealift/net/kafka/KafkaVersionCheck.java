package io.sealift.net.kafka;

import java.io.IOException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Rejects Kafka brokers that are too old. Otherwise topic creation would fail halfway, on an
 * unsupported setting.
 */
public final class KafkaVersionCheck {
  /**
   * The minimum Kafka version. It is the first with the topic setting {@code
   * max.decompressed.message.bytes}.
   */
  public static final String MIN_VERSION = "4.4";

  /**
   * The lowest {@code metadata.version} level that a broker must support: 4.4-IV0. It is checked
   * instead of the release number, which brokers do not report.
   */
  private static final int MIN_METADATA_LEVEL = 31;

  private KafkaVersionCheck() {}

  /**
   * Checks that every broker runs Kafka {@link #MIN_VERSION} or newer.
   *
   * @throws IOException with a one-line message, if a broker is too old or Kafka does not answer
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
      var features = admin.describeFeatures(new DescribeFeaturesOptions().nodeId(broker.id()));
      @Nullable SupportedVersionRange levels =
          AdminFutures.await(features.featureMetadata())
              .supportedFeatures()
              .get("metadata.version");
      if (levels == null || levels.maxVersion() < MIN_METADATA_LEVEL) {
        throw new UnsupportedVersionException(
            "the broker at %s:%d is too old; upgrade it to Kafka %s or newer"
                .formatted(broker.host(), broker.port(), MIN_VERSION));
      }
    }
  }
}
