package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The region's store has no room for an import. */
@Tag("gate")
class FullRegionTest extends WithTransfers {
  @Test
  void theImportStopsSoonAndCanContinue() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0);
    agent.fault = n -> 507;

    CliRun full = importing(system);

    assertThat(full.exitCode()).isEqualTo(1);
    assertThat(full.out() + full.err()).contains("region a is full", "sealift job cancel j-");
    assertThat(agent.requests.get()).isEqualTo(4);
    agent.fault = n -> 0;
    assertThat(importing(system).exitCode()).isZero();
  }
}
