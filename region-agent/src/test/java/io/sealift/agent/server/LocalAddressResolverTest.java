package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class LocalAddressResolverTest {
  @Test
  void everyAddressOfThisMachineIsItsOwn() throws Exception {
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      for (InetAddress address : each.inetAddresses().toList()) {
        assertThat(LocalAddressResolver.resolve(address.getHostAddress())).isEqualTo(address);
      }
    }
    assertThat(LocalAddressResolver.resolve("0.0.0.0").isAnyLocalAddress()).isTrue();
    assertThat(LocalAddressResolver.resolve("localhost").isLoopbackAddress()).isTrue();
  }

  @Test
  void anotherMachinesAddressIsNot() {
    // Of RFC 5737, which nobody has.
    assertThatThrownBy(() -> LocalAddressResolver.resolve("192.0.2.1"))
        .isInstanceOf(UnknownHostException.class)
        .hasMessage("192.0.2.1 is not an address of this machine");
  }
}
