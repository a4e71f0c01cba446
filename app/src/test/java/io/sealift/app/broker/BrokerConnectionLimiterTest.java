package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.server.KnownClientAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConnectionLimiterTest {
  private final Path file;
  private final Selector selector = Selector.open();
  private final ServerSocketChannel server =
      ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  private final List<AutoCloseable> open = new ArrayList<>(List.of(selector, server));

  BrokerConnectionLimiterTest(@TempDir Path directory) throws IOException {
    file = directory.resolve("known-addresses");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private Socket accept(BrokerConnectionLimiter limiter, String from) throws IOException {
    int port = server.socket().getLocalPort();
    open.add(new Socket(server.socket().getInetAddress(), port, InetAddress.getByName(from), 0));
    SocketChannel accepted = server.accept();
    open.add(accepted);
    var _ =
        limiter.register(
            accepted.configureBlocking(false).register(selector, SelectionKey.OP_READ));
    return accepted.socket();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theSlowHandshakeOfAnAddressFromBeforeARestartOutlastsAFlood() throws IOException {
    KnownClientAddresses before = loadAddresses();
    before.add("127.0.9.1", "agent-shop");
    new BrokerConnectionLimiter(before).nextPeriod();
    BrokerConnectionLimiter limiter = new BrokerConnectionLimiter(loadAddresses());
    Socket known = accept(limiter, "127.0.9.1");

    for (int number = 0; number < 600; number++) {
      var _ = accept(limiter, "127.1.%d.%d".formatted(number / 200, 1 + number % 200));
    }

    assertThat(known.isInputShutdown()).isFalse();
    assertThat(accept(limiter, "127.0.9.1").isInputShutdown()).isFalse();
    assertThat(accept(limiter, "127.0.9.2").isInputShutdown()).as("before its handshake").isTrue();
    limiter.nextPeriod();
    assertThat(accept(limiter, "127.0.9.2").isInputShutdown()).isFalse();
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({"127.0.9.1, 500", "127.0.9.2, 30"})
  void oneAddressStartsFewHandshakesAndKeepsNoOtherOut(String from, int max) throws IOException {
    KnownClientAddresses known = loadAddresses();
    known.add("127.0.9.1", "agent-shop");
    BrokerConnectionLimiter limiter = new BrokerConnectionLimiter(known);

    int started = 0;
    for (int number = 0; number < 600; number++) {
      started += accept(limiter, from).isInputShutdown() ? 0 : 1;
    }

    assertThat(started).isEqualTo(max);
    assertThat(accept(limiter, "127.0.9.3").isInputShutdown()).isFalse();
  }

  @Test
  void aSiteWithManyAddressesReplacesOnlyItsOwn() throws IOException {
    KnownClientAddresses known = loadAddresses();
    known.add("10.0.0.1", "agent-south");

    for (int number = 0; number < 100; number++) {
      known.add("10.0.1." + number, "agent-shop");
    }

    assertThat(List.of("10.0.0.1", "10.0.1.0", "10.0.1.99"))
        .filteredOn(address -> known.userOf(address).isPresent())
        .containsExactly("10.0.0.1", "10.0.1.99");
  }

  @Test
  void aZeroedFileOfAddressesIsReplaced() throws IOException {
    Files.write(file, new byte[40]);
    KnownClientAddresses known = loadAddresses();

    known.add("10.0.0.1", "agent-south");
    known.sync();

    assertThat(file).hasContent("10.0.0.1=agent-south");
  }

  private KnownClientAddresses loadAddresses() {
    return KnownClientAddresses.load(
        file.resolveSibling(""), BrokerConnectionLimiter.ADDRESSES_PER_USER);
  }
}
