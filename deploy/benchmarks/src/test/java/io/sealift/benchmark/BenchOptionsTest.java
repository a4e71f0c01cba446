package io.sealift.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.benchmark.peer.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchOptionsTest {
  @Test
  void aCaseCanBeChosenAsTheTableSpellsIt() {
    BenchOptions options = new BenchOptions();
    options.only = List.of("SOCAT");

    assertThat(options.peers()).containsExactly(Peer.SOCAT, Peer.OPENSSL);
  }
}
