package io.sealift.system.simulation.model;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Series of versions that share their files, one for each of the {@link Seeds}. */
@Tag("gate")
class SharingSimulationTest {
  @Test
  void eachRemainingVersionExportsEqualAndTheStoresHaveNoOtherFile() {
    Seeds.run(
        3,
        SharingSeries.SIZE,
        SharingSeries.SITUATIONS,
        (cluster, _) -> new SharingSeries(cluster).run());
  }
}
