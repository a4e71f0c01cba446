package io.sealift.net.server;

import static io.sealift.net.server.ConnectionGuard.KNOWN_CLIENT_SLOTS;
import static io.sealift.net.server.ConnectionGuard.MAX_ANONYMOUS;
import static io.sealift.net.server.ConnectionGuard.MAX_CLOSING;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionGuardTest {
  private static final String SERVER = "10.0.0.9";
  private static final String GREEDY = "10.0.0.1";
  private static final String OTHER = "10.0.0.2";
  private final List<Connection> all = new ArrayList<>();
  private long nanos;
  private Duration pause = Duration.ofMillis(50);
  private Channel port = new EmbeddedChannel();
  private KnownClientAddresses known = KnownClientAddresses.inMemory();
  private ConnectionGuard guard = guard(3);

  private ConnectionGuard guard(int connections) {
    return new ConnectionGuard(
        new ConnectionGuard.Limits(connections, Duration.ofSeconds(10), Duration.ofSeconds(60)),
        known,
        () -> nanos);
  }

  /** Its event loop runs only when the test asks whether it is alive. */
  private final class Connection extends EmbeddedChannel {
    private final String address;
    private boolean isAdmitted;

    Connection(String address) {
      super(port, DefaultChannelId.newInstance(), false, false);
      this.address = address;
    }

    @Override
    public SocketAddress remoteAddress() {
      return new InetSocketAddress(address, 1);
    }

    @Override
    public SocketAddress localAddress() {
      return new InetSocketAddress(SERVER, 443);
    }

    ConnectionGuard.GuardedConnection place() {
      return ConnectionGuard.connectionOf(this);
    }

    boolean isAlive() {
      runPendingTasks();
      return isAdmitted && isOpen();
    }

    boolean isAliveAfter(int seconds) {
      advanceTimeBy(seconds, TimeUnit.SECONDS);
      runPendingTasks();
      return isAlive();
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Netty declares it.
  private Connection open(String address) {
    Connection connection = new Connection(address);
    nanos += pause.toNanos();
    connection.isAdmitted = guard.admit(connection);
    try {
      connection.register();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    connection.freezeTime();
    all.add(connection);
    return connection;
  }

  private List<Connection> open(String address, int count) {
    return IntStream.range(0, count).mapToObj(n -> open(address)).toList();
  }

  private void floodFromManyAddresses() {
    for (int n = 0; n < 1000; n++) {
      open("10.1.%d.%d".formatted(n / 250, n % 250));
      all.forEach(Connection::runPendingTasks);
    }
  }

  private List<Connection> lost() {
    return all.stream().filter(connection -> !connection.isAlive()).toList();
  }

  @Test
  void theOldestThatWaitsGoesFirst() {
    List<Connection> first = open(GREEDY, 3);
    first.get(0).place().requestReceived();

    open(GREEDY);
    assertThat(lost()).containsExactly(first.get(1));
    open(GREEDY);
    assertThat(lost()).containsExactly(first.get(1), first.get(2));
  }

  @Test
  void whoHasTheMostLosesOneEvenWhileItIsServed() {
    List<Connection> served = open(GREEDY, 3);
    served.forEach(connection -> connection.place().requestReceived());

    open(OTHER);
    assertThat(lost()).containsExactly(served.get(0));
  }

  @Test
  void whoIsServedKeepsTheConnectionWhenTheSameClientOpensMore() {
    open(GREEDY, 3).forEach(connection -> connection.place().requestReceived());

    Connection fourth = open(GREEDY);
    assertThat(lost()).containsExactly(fourth);
  }

  @Test
  void aClientWithOneConnectionIsNeverPutOutByOneWithMany() {
    Connection single = open(OTHER);
    open(GREEDY, 100);

    assertThat(lost()).hasSize(98).doesNotContain(single);
  }

  @Test
  void addressesOfOneNetworkOfVersion6AreOneClient() {
    Connection b1 = open("2001:db8:1:2::1");
    Connection a1 = open("2001:db8:1:1::1");
    open("2001:db8:1:1::2");

    open("2001:db8:1:2:ffff::9");
    assertThat(lost()).containsExactly(b1);
    open("2001:db8:1:1::3");
    assertThat(lost()).containsExactly(b1, a1);
  }

  @Test
  void whatWasClosedMakesRoom() {
    Connection gone = open(GREEDY, 3).get(2);
    gone.close().syncUninterruptibly();

    open(GREEDY);
    assertThat(lost()).containsExactly(gone);
  }

  @Test
  void aKnownAddressKeepsItsConnectionsInAFloodAndOpensMore() {
    guard = guard(1000);
    open(OTHER).place().markAuthenticated("ak-host");
    List<Connection> before = open(OTHER, KNOWN_CLIENT_SLOTS / 2);

    floodFromManyAddresses();
    List<Connection> during = open(OTHER, KNOWN_CLIENT_SLOTS / 2);
    floodFromManyAddresses();

    assertThat(before).allMatch(Connection::isAlive);
    assertThat(during).allMatch(Connection::isAlive);
    assertThat(all).filteredOn(Connection::isAlive).hasSize(1 + KNOWN_CLIENT_SLOTS + MAX_ANONYMOUS);
  }

  @Test
  void aKnownAddressThatFloodsKeepsNoNewClientOut() {
    guard = guard(1000);
    open(GREEDY).place().markAuthenticated("ak-host");
    Connection newcomer = open(OTHER);

    open(GREEDY, 900);

    assertThat(newcomer.isAlive()).isTrue();
    assertThat(all).filteredOn(Connection::isAlive).hasSize(1 + KNOWN_CLIENT_SLOTS + MAX_ANONYMOUS);
  }

  @Test
  void aFloodAtOnePortLeavesTheOthersAlone() {
    guard = guard(1000);
    Connection monitoring = open(OTHER);
    port = new EmbeddedChannel();

    floodFromManyAddresses();

    assertThat(monitoring.isAlive()).isTrue();
  }

  @Test
  void strangersStartFewHandshakesInASecondAndKnownAddressesKeepTheirOwn() {
    guard = guard(1000);
    pause = Duration.ZERO;
    open(OTHER).place().markAuthenticated("ak-host");
    nanos += Duration.ofSeconds(1).toNanos();

    assertThat(open(GREEDY, 500)).filteredOn(Connection::isAlive).hasSize(KNOWN_CLIENT_SLOTS);
    floodFromManyAddresses();
    assertThat(all)
        .filteredOn(Connection::isAlive)
        .hasSize(1 + ConnectionGuard.UNKNOWN_CLIENTS_TOTAL_RATE);
    assertThat(open(OTHER, KNOWN_CLIENT_SLOTS)).allMatch(Connection::isAlive);
    assertThat(open(SERVER).isAlive()).isTrue();

    assertThat(open("10.0.0.3").isAlive()).isFalse();
    nanos += Duration.ofSeconds(1).toNanos();
    assertThat(open("10.0.0.3").isAlive()).isTrue();
  }

  @Test
  void furtherRequestsWithoutCredentialsCountAsNewConnections() {
    pause = Duration.ZERO;
    ConnectionGuard.GuardedConnection connection = open(GREEDY).place();

    assertThat(IntStream.range(0, 1000).filter(n -> connection.admitsRequest()))
        .hasSize(KNOWN_CLIENT_SLOTS);
    connection.markAuthenticated("ak-host");
    assertThat(IntStream.range(0, 1000).filter(n -> connection.admitsRequest())).hasSize(1000);
  }

  @Test
  void socketsDoNotPileUpWhileTheEventLoopIsBusy() {
    guard = guard(1000);

    assertThat(open(GREEDY, 2000))
        .filteredOn(connection -> connection.isAdmitted)
        .hasSize(MAX_ANONYMOUS + MAX_CLOSING);
    assertThat(open(OTHER).isAdmitted).isTrue();
  }

  @Test
  void anAnonymousClientThatSendsWithoutReadingIsCut() {
    List<Connection> both = open(OTHER, 2);
    both.get(0).place().markAuthenticated("ak-host");

    for (Connection connection : both) {
      connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
      connection.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[1]));
    }

    assertThat(lost()).containsExactly(both.get(1));
  }

  @Test
  void eachPartOfARequestHasItsDeadline() {
    Connection silent = open(GREEDY);
    assertThat(silent.isAliveAfter(1)).isTrue();
    assertThat(silent.isAliveAfter(9)).isFalse();

    Connection slow = open(GREEDY);
    slow.place().awaitBody();
    assertThat(slow.isAliveAfter(59)).isTrue();
    assertThat(slow.isAliveAfter(1)).isFalse();

    Connection served = open(GREEDY);
    served.place().markAuthenticated("ak-host");
    served.place().requestReceived();
    assertThat(served.isAliveAfter(1000)).isTrue();
    served.place().responseSent();
    assertThat(served.isAliveAfter(69)).isTrue();
    assertThat(served.isAliveAfter(1)).isFalse();
  }

  @Test
  void aClosedConnectionHasNoDeadline() {
    Connection gone = open(GREEDY);
    gone.close().syncUninterruptibly();
    gone.place().responseSent();

    assertThat(gone.runScheduledPendingTasks()).isEqualTo(-1);
  }

  @Test
  void anAddressIsStillKnownAfterARestart(@TempDir Path directory) {
    known = KnownClientAddresses.load(directory, ConnectionGuard.ADDRESSES_PER_USER);
    guard = guard(1000);
    open(OTHER).place().markAuthenticated("agent-shop");
    known.sync();

    known = KnownClientAddresses.load(directory, ConnectionGuard.ADDRESSES_PER_USER);
    guard = guard(1000);
    pause = Duration.ZERO;
    floodFromManyAddresses();

    assertThat(open("10.0.0.3").isAlive()).as("a stranger").isFalse();
    assertThat(open(OTHER, KNOWN_CLIENT_SLOTS)).allMatch(Connection::isAlive);
  }
}
