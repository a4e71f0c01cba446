package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.api.ProgramJson;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SoftwareReleaseSummaryTest {
  @Test
  void onlySitesThatDifferAreNamed() {
    var office = new ProgramJson("1.2.0", "2028-03-01", ProgramJson.ProgramAge.SAME);
    var old = new ProgramJson("0.1.0", "2027-01-01", ProgramJson.ProgramAge.TOO_OLD);
    SoftwareReleaseSummary lines = new SoftwareReleaseSummary();
    lines.add("north", Optional.of(office));
    lines.add("unjoined", Optional.empty());
    List.of("shop-1", "shop-2", "shop-3").forEach(site -> lines.add(site, Optional.of(old)));

    assertThat(lines.ofSites(office, 50))
        .containsExactly(
            "Sealift   1.2.0 at the head office and 1 site",
            "          0.1.0 (too old) at shop-1, shop-2,",
            "                             shop-3");
  }
}
