package io.sealift.client.nbd;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("gate")
class NbdServerTest {
  private static final int MIB = TestExports.MIB;
  private static final int SIZE = 33 * MIB + 777;
  private static final byte[] DISK = TestExports.disk(SIZE);

  @TempDir Path directory;
  private final TestExports exports = new TestExports(DISK);
  private final List<SocketChannel> channels = new ArrayList<>();
  private Path socket;
  private NbdServer server;

  @BeforeEach
  void start() throws IOException {
    socket = directory.resolve("s");
    server = NbdServer.start(socket, Optional.empty(), exports);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    for (SocketChannel channel : channels) {
      channel.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nbdcopy -C 4 -T 4 $U copy && cmp copy disk",
        "nbdcopy --no-extents --request-size=33554432 --queue-size=33554432 $U copy && cmp copy"
            + " disk",
        "nbdinfo --map $U >map && grep '1048576 *1048576 *3' map",
        "nbdinfo --list $U >list && grep m-1/0 list && grep base:allocation list",
        "nbdinfo --can multi-conn $U && nbdinfo --is read-only $U",
        "qemu-img convert -W -m 16 -f raw $U copy && qemu-img compare copy disk"
      })
  void otherClientsReadADiskOfAnOddSize(String line) throws Exception {
    Files.write(directory.resolve("disk"), exports.bytes);
    ProcessBuilder shell =
        new ProcessBuilder("timeout", "60", "sh", "-c", line).directory(directory.toFile());
    shell.environment().put("U", new NbdAddress("m-1/0", socket).toString());
    Process process = shell.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    requireSoftware(process.waitFor() != 127, said);
    assertThat(process.exitValue()).as(said).isZero();
  }

  @Test
  void anUnknownExportIsRefusedWithItsReason() {
    assertThatThrownBy(() -> NbdClient.open(connect(), "")).hasMessageEndingWith("no such image");
  }

  @ParameterizedTest
  @CsvSource({"damaged,5", "refused,1", "defect,5"})
  void aFailedReadIsAnErrorOrACutButNeverZeros(String name, int error) throws IOException {
    NbdClient structured = NbdClient.open(connect(), name);
    assertThatThrownBy(() -> structured.read(0, new byte[2 * MIB], 2 * MIB))
        .hasMessageContaining("error " + error);

    NbdMessageChannel simple = oldClient(name);
    read(simple, MIB, 1);
    assertThat(simple.receive(16).getInt(4)).isEqualTo(error);
    read(simple, 0, 2 * MIB);
    assertThat(Channels.newInputStream(simple.channel()).readAllBytes()).hasSize(16 + MIB);
  }

  @ParameterizedTest
  @CsvSource({
    "1,0,5,1",
    "4,0,5,1",
    "6,0,5,1",
    "7,0,5,22",
    "99,0,5,22",
    "0,-1,5,22",
    "0,0,-1,22",
    "0,0,0,22",
    "0,0,33554433,22",
    "0,34603785,1,22",
    "0,9223372036854775807,1,22"
  })
  void anythingButAReadWithinTheDiskIsRefused(short type, long position, int length, int error)
      throws IOException {
    NbdMessageChannel channel = oldClient("disk");
    new NbdRequest((short) 0, type, 7, position, length).send(channel);
    channel.send(ByteBuffer.allocate(5).position(type == NbdProtocol.CMD_WRITE ? length : 0));
    assertThat(channel.receive(16).getInt(4)).isEqualTo(error);
    assertReads(channel, SIZE - 3, 3);
  }

  @Test
  void aLaterReadPassesABlockedOneWhichEndsWithItsClient() throws Exception {
    NbdMessageChannel channel = oldClient("blocked");
    read(channel, MIB, 1);
    exports.blocked.acquire();
    assertReads(channel, 5, 100);
    channel.channel().close();
    exports.closed.acquire();
  }

  @Test
  void aServerThatStopsSendsNoErrorForAWaitingRead() throws Exception {
    NbdMessageChannel channel = oldClient("blocked");
    read(channel, MIB, 1);
    exports.blocked.acquire();
    server.close();
    assertThatThrownBy(() -> channel.receive(1)).isInstanceOf(EOFException.class);
    exports.closed.acquire();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void clientsThatHoldAllBuffersStallNoOtherOne() throws Exception {
    for (int client = 0; client < 100; client++) {
      NbdMessageChannel deaf = oldClient("disk");
      for (int request = 0; request < 20; request++) {
        read(deaf, 0, 32 * MIB);
      }
      read(oldClient("blocked"), MIB, 32 * MIB);
    }
    exports.blocked.acquire(100);
    assertReads(oldClient("disk"), 1, 32 * MIB);
  }

  @Test
  void silentClientsGiveWayButWorkingOnesStay() throws IOException {
    NbdMessageChannel first = oldClient("disk");
    assertReads(first, 0, 1);
    for (int client = 0; client < NbdServer.MAX_CONNECTIONS; client++) {
      connect();
    }
    for (int client = 1; client < NbdServer.MAX_CONNECTIONS; client++) {
      assertReads(oldClient("disk"), 0, 1);
    }
    assertThatThrownBy(() -> oldClient("disk")).isInstanceOf(EOFException.class);
    assertReads(first, 0, 1);
  }

  @Test
  void onlyTheOwnerAndTheChosenGroupMayConnect() throws IOException {
    PosixFileAttributes attributes = Files.readAttributes(socket, PosixFileAttributes.class);
    assertThat(PosixFilePermissions.toString(attributes.permissions())).isEqualTo("rw-------");
    server.close();
    server = NbdServer.start(socket, Optional.of(attributes.group().getName()), exports);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
        .isEqualTo("rw-rw----");
  }

  @Test
  void aStaleSocketWithTheLongestPathIsReplaced() throws IOException {
    server.close();
    socket =
        Files.createDirectory(directory.resolve("d".repeat(97 - directory.toString().length())))
            .resolve("s");
    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket))
        .close();
    server = NbdServer.start(socket, Optional.empty(), exports);
    assertReads(oldClient("disk"), 0, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "s,,another server",
    "file,,not a socket",
    "no/s,,directory does not exist",
    "LONG,,more than 100 bytes",
    "new,no-such-group,group"
  })
  void anUnusablePathIsRefusedAndNothingChanges(String name, @Nullable String group, String reason)
      throws IOException {
    Files.createFile(directory.resolve("file"));
    Path path = directory.resolve(name.replace("LONG", "x".repeat(100)));
    assertThatThrownBy(() -> NbdServer.start(path, Optional.ofNullable(group), exports))
        .hasMessageContainingAll("cannot listen on " + path, reason);
    assertThat(directory.toFile().list()).containsOnly("s", "file");
    assertReads(oldClient("disk"), 0, 1);
  }

  private SocketChannel connect() throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    channels.add(channel);
    return channel;
  }

  /** Connects with the oldest option, and so gets simple replies. */
  private NbdMessageChannel oldClient(String name) throws IOException {
    NbdMessageChannel channel = new NbdMessageChannel(connect());
    channel.receive(18);
    channel.send(
        ByteBuffer.allocate(16)
            .putInt(1)
            .putLong(NbdProtocol.OPTION_MAGIC)
            .putInt(NbdProtocol.OPT_EXPORT_NAME));
    channel.send(NbdMessageChannel.lengthPrefixed(name, 0));
    assertThat(channel.receive(134).getLong()).isEqualTo(SIZE);
    return channel;
  }

  private static void read(NbdMessageChannel channel, int position, int length) throws IOException {
    new NbdRequest((short) 0, NbdProtocol.CMD_READ, position, position, length).send(channel);
  }

  private void assertReads(NbdMessageChannel channel, int position, int length) throws IOException {
    read(channel, position, length);
    ByteBuffer header = channel.receive(16);
    assertThat(header.getInt(4)).isZero();
    assertThat(header.getLong(8)).isEqualTo(position);
    assertThat(channel.receive(length)).isEqualTo(ByteBuffer.wrap(exports.bytes, position, length));
  }
}
