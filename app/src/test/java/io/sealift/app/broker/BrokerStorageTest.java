package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.Test;

class BrokerStorageTest {
  /**
   * If a new Kafka breaks this test, see docs/dev/design/releases.md. Do not change the level here.
   */
  @Test
  void thisKafkaSupportsTheLevelOfTheFirstRelease() {
    assertThat(MetadataVersion.IBP_4_4_IV2)
        .isBetween(MetadataVersion.MINIMUM_VERSION, BrokerStorage.METADATA_VERSION);
    assertThat(BrokerStorage.METADATA_VERSION.isProduction()).isTrue();
  }
}
