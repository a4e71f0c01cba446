package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.Arguments;

/** The agent of region a answers with other bytes than the digest names, or refuses them. */
@Timeout(120)
public abstract class WithLyingAgent extends WithTransfers {
  /** Block 5 is alone in its segment; block 9 is not. */
  public enum Forgery {
    OTHER_BYTE(bytes -> bytes[9 * BLOCK + 3]++),
    HOLE(bytes -> Arrays.fill(bytes, 9 * BLOCK, 10 * BLOCK, (byte) 0)),
    EMPTY_SEGMENT(bytes -> Arrays.fill(bytes, 5 * BLOCK, 6 * BLOCK, (byte) 0));

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final Consumer<byte[]> change;

    Forgery(Consumer<byte[]> change) {
      this.change = change;
    }
  }

  public Path system;

  @Override
  protected List<String> regions() {
    return List.of("a", "b");
  }

  static Stream<Arguments> lies() {
    return Stream.of(FakeAgent.Lie.values())
        .flatMap(lie -> Stream.of(Forgery.values()).map(forgery -> Arguments.of(lie, forgery)));
  }

  @BeforeEach
  void importDisk() throws IOException {
    system = disk("system.raw", 1 << 20, 0, 5, 8, 9);
    assertThat(importing(system).exitCode()).isZero();
  }

  public void lie(FakeAgent.Lie lie, Forgery forgery) {
    String liar = json("image show golden:1 --region a").findValue("snapshotId").asText();
    agent.lie = lie;
    agent.forger =
        (snapshot, bytes) -> {
          if (snapshot.equals(liar)) {
            forgery.change.accept(bytes);
          }
        };
  }
}
