package io.sealift.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownClientAddressesTest {
  private final Path directory;

  KnownClientAddressesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void aStandbyLearnsTheAddressesOfTheOtherReplicaAndKeepsThem() {
    KnownClientAddresses active = KnownClientAddresses.load(directory, 8);
    KnownClientAddresses standby = KnownClientAddresses.load(directory, 8);

    active.add("10.0.0.1", "agent-shop");
    standby.add("10.0.0.2", "agent-south");
    active.sync();
    standby.sync();

    assertThat(standby.userOf("10.0.0.1")).contains("agent-shop");
    assertThat(directory.resolve("known-addresses")).content().contains("10.0.0.1=", "10.0.0.2=");
  }

  @Test
  void aMissingDirectoryIsNotCreatedAndStopsNoServer() {
    KnownClientAddresses known = KnownClientAddresses.load(directory.resolve("unmounted"), 8);

    known.add("10.0.0.1", "agent-shop");
    known.sync();

    assertThat(known.userOf("10.0.0.1")).isPresent();
    assertThat(directory).isEmptyDirectory();
  }
}
