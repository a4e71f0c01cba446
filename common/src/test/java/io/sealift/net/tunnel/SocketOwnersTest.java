package io.sealift.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketOwnersTest {
  /** Linux shows a closed socket, here in state 05, as root's. */
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 01, 999, true",
    "127.0.0.1, 01, 0, true",
    "127.0.0.1, 01, 1000, false",
    "127.0.0.1, 05, 0, false",
    "127.0.0.2, 01, 999, false"
  })
  void onlyRootAndTheAgentsUserAreTrusted(String host, String state, int user, boolean isTrusted) {
    String counters = "00000000:00000000 00:00000000 00000000";
    String mapped = "0000000000000000FFFF00000100007F";
    String client = "0: 0100007F:A000 0100007F:5000 %s %s %5d 0%n".formatted(state, counters, user);
    String agent = "0: %1$s:5000 %1$s:A000 01 %2$s   999 0%n".formatted(mapped, counters);

    assertThat(
            new SocketOwners(client + agent).isTrusted(new InetSocketAddress(host, 0xA000), 0x5000))
        .isEqualTo(isTrusted);
  }
}
