package io.sealift.net.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MachineAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "eth0, 192.168.1.10, 2001:db8::1, 192.168.1.10",
    "br-lan, 10.0.0.1, 169.254.0.1, 10.0.0.1",
    "wg0, fd00::1, fe80::1, [fd00:0:0:0:0:0:0:1]",
    "docker0, 172.17.0.1, fe80::1, ''",
    "lo, 127.0.0.1, ::1, ''"
  })
  void onlyAddressesForOtherMachinesAreAnnounced(
      String name, String first, String second, String announced) throws IOException {
    List<InetAddress> all = List.of(InetAddress.getByName(first), InetAddress.getByName(second));

    assertThat(String.join(" ", MachineAddresses.usableAddresses(name, all))).isEqualTo(announced);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "victim.example",
        "127.0.0.1",
        "[::ffff:127.0.0.1]",
        "169.254.169.254",
        "0.0.0.0",
        "999.1.1.1",
        "1.0.0.1 1.0.0.2 1.0.0.3 1.0.0.4 1.0.0.5 1.0.0.6 1.0.0.7"
      })
  void aSiteCannotAnnounceNamesOrTheReadersOwnMachine(String hosts) {
    assertThatThrownBy(() ->
            new OtherAddresses(List.of(hosts.split(" ", -1)), Optional.empty(), Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aForwardedPortCountsOnlyAtTheFirstAddress() {
    var lan = new OtherAddresses(List.of("10.0.0.1"), Optional.of(9103), Optional.of(9102));
    AgentDialers dialers = new AgentDialers(Endpoint.parse("shop.example:7003"), Optional.of(lan));

    assertThat(dialers.control().routes())
        .map(route -> route.endpoint() + " " + dialers.block(route, 7002).endpoint())
        .containsExactly("shop.example:7003 shop.example:7002", "10.0.0.1:9103 10.0.0.1:9102");
  }
}
