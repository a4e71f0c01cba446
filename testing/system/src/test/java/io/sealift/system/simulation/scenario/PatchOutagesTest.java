package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.system.simulation.PatchInvariant;
import io.sealift.system.simulation.site.SimulatedSite;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An outage delays a patch, but never turns it into whole blocks. */
class PatchOutagesTest extends CopyScenario {
  private static final int VERSIONS = 2;

  enum Outage {
    LINK,
    SOURCE_CRASH,
    SOURCE_STOP,
    SOURCE_PAUSE,
    TARGET_CRASH,
    SOURCE_VAULT,
    TARGET_VAULT,
    KAFKA
  }

  private int requestsUntilOutage;

  @ParameterizedTest
  @EnumSource
  void onlyThePatchCrosses(Outage outage) throws Exception {
    north.useVault();
    south.useVault();
    cluster.start();
    var invariant = new PatchInvariant(cluster);
    byte[] disk = randomDisk(BLOCK / 2);
    ImageId older = importImage(north, "web", disk);
    copy(older, south);
    long before = bytes(north, south);
    cluster
        .network()
        .observe(pull -> {
          if (--requestsUntilOutage == 0) {
            cluster
                .simulation()
                .start(north.machine(), "outage")
                .start("begin", () -> set(outage, true));
          }
        });

    for (int version = 0; version < VERSIONS; version++) {
      disk = nextVersion(disk);
      ImageId newer = importImage(north, "web", disk);
      if (version > 0) {
        // Without the older version, the source needs the target's fingerprints.
        office.call(
            ImageApi.DELETE_IMAGE.of(older.value()), new ImageApi.ImageDeletion(false, true));
      }
      requestsUntilOutage = 1;
      CopyJobId job = submit(request(newer, south).withTransfer(Optional.of("compact")));
      await("the outage begins", () -> requestsUntilOutage <= 0);
      cluster.run(Duration.ofSeconds(40));
      set(outage, false);
      await("the head office is ready", office::isReady);
      assertContent(awaitImage(job), disk);

      older = newer;
    }

    assertThat(invariant.patchRequests()).isGreaterThanOrEqualTo(2 * VERSIONS);
    assertThat(bytes(north, south) - before).isLessThan(disk.length / 4);
  }

  private void set(Outage outage, boolean isOn) {
    switch (outage) {
      case LINK -> cluster.network().cut(north.machine(), south.machine(), isOn);
      case SOURCE_CRASH -> endOrStart(north, north::kill, isOn);
      case SOURCE_STOP -> endOrStart(north, north::stop, isOn);
      case TARGET_CRASH -> endOrStart(south, south::kill, isOn);
      case SOURCE_PAUSE -> north.pause(isOn);
      case SOURCE_VAULT -> north.setKeyServiceDown(isOn);
      case TARGET_VAULT -> south.setKeyServiceDown(isOn);
      case KAFKA -> cluster.broker().setDown(isOn);
    }
  }

  private static void endOrStart(SimulatedSite site, Runnable end, boolean ends) {
    if (ends) {
      end.run();
    } else {
      site.start();
    }
  }
}
