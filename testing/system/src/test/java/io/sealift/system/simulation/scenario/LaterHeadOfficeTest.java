package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.ImageId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.view.HostApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.site.SimulatedSite;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** The announcements of a head office with a later protocol reach agents of this release. */
class LaterHeadOfficeTest extends CopyScenario {
  private static final String ANNOUNCEMENT =
      "{\"version\":1,\"needsRelease\":\"99.0.0\",\"type\":\"later\",\"release\":\"99.1.0\"}";

  private void announceForMinutes(int minutes) {
    for (int minute = 0; minute < minutes; minute++) {
      cluster
          .broker()
          .append(
              new ProducerRecord<>(
                  Topics.DEFAULT.directives(),
                  "ticket-key/later",
                  ANNOUNCEMENT.getBytes(StandardCharsets.UTF_8)));
      cluster.run(Duration.ofMinutes(1));
    }
  }

  private HostApi.SiteImages findImages(SimulatedSite site, AccessKey key) throws Exception {
    return hostAt(site)
        .findImages(
            key, site.region(), new HostApi.ImageSelector(Optional.empty(), Optional.empty()));
  }

  @Test
  void sitesServeAsIfOfflineAndCatchUpWhenTheProtocolsAreEqual() throws Exception {
    cluster.start();
    byte[] disk = randomDisk(BLOCK);
    ImageId image = importImage(north, "web", disk);
    copy(image, south);
    AccessKey key = office.administratorKey();
    var limit = StrictJson.readLenient("{\"maxOfflineSeconds\":60}", RegionChange.class);
    office.call(RegionApi.CHANGE_REGIONS, new RegionApi.RegionsChange(List.of("west"), limit));
    cluster.run(Duration.ofSeconds(10));
    office.stop();

    announceForMinutes(1);
    south.stop();
    south.start();
    announceForMinutes(3);

    assertThat(south.isReady()).isFalse();
    assertThat(findImages(south, key).images()).hasSize(1);
    assertThatThrownBy(() -> findImages(west, key)).hasMessageContaining("--max-offline");

    office.start();
    await("the site works again", south::isReady);
    assertContent(copy(importImage(north, "db", disk), south), disk);
    assertThat(findImages(west, key).images()).isEmpty();
  }
}
