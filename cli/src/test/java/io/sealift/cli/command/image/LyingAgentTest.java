package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.FakeAgent;
import io.sealift.cli.WithLyingAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Exports from an agent that lies. */
@Tag("gate")
class LyingAgentTest extends WithLyingAgent {
  private Path output;

  @BeforeEach
  void nameOutput() {
    output = directory.resolve("out.raw");
  }

  @ParameterizedTest
  @MethodSource("lies")
  void anExportContinuesFromAnotherRegion(FakeAgent.Lie lie, Forgery forgery) throws IOException {
    json("image copy golden --to b");
    lie(lie, forgery);

    CliRun run = exporting("golden:1", output);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
    assertThat(run.err().lines())
        .singleElement()
        .asString()
        .startsWith("warning: region a has wrong data: ")
        .endsWith("; continuing from region b");
  }

  @ParameterizedTest
  @EnumSource
  void anExportWithoutAnotherCopyFailsAndNamesTheRegion(FakeAgent.Lie lie) {
    lie(lie, Forgery.HOLE);

    CliRun run = exporting("golden:1", output);

    assertEnded(run, 1, "region a has wrong data");
    assertThat(run.err()).contains("sealift status");

    assertThat(output).doesNotExist();
    assertThat(proxy.bodies("POST .*/mismatch")).hasSize(1);
  }

  /** The coordinator keeps offering the same copy, because the report does not reach it. */
  @Test
  void aFaultyCopyIsNotTriedAgain() {
    proxy.refuse("POST .*/mismatch", 404, Integer.MAX_VALUE);
    lie(FakeAgent.Lie.LIST, Forgery.HOLE);

    assertEnded(exporting("golden:1", output), 1, "; there is no other copy");
  }

  @Test
  void twoLyingRegionsEndTheExport() {
    json("image copy golden --to b");
    agent.forger = (snapshot, bytes) -> bytes[0]++;

    assertEnded(exporting("golden:1", output), 1, "sealift: region b has wrong data");
    assertThat(output).doesNotExist();
  }
}
