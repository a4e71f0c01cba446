package io.sealift.net.tunnel;

import io.sealift.net.dial.LoopbackSockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The users who own this machine's TCP connections. Linux tells a peer's user only for Unix
 * sockets, so this reads the tables of proc_net(5).
 *
 * @param table the lines for IPv4 and IPv6; empty on other systems
 */
record SocketOwners(String table) {
  private static final String ROOT_UID = "0";

  /** An established connection within 127.0.0.1, with its two ports. The group is the user's id. */
  @SuppressWarnings("InlineFormatString") // It is too long to read inside a call.
  private static final String CONNECTION_LINE_FORMAT =
      "0100007F:%04X (?:0{16}FFFF0000)?0100007F:%04X 01 \\S+ \\S+ \\S+ +(\\d+)";

  static SocketOwners read() throws IOException {
    StringBuilder table = new StringBuilder();
    for (String name : List.of("tcp", "tcp6")) {
      // A network namespace belongs to a thread, and "self" would show that of the first thread.
      Path file = Path.of("/proc/thread-self/net", name);
      if (Files.exists(file)) {
        table.append(Files.readString(file));
      }
    }
    return new SocketOwners(table.toString());
  }

  /** Whether the client of an accepted connection is root, or the user who has accepted it. */
  boolean isTrusted(InetSocketAddress client, int serverPort) {
    Optional<String> owner =
        ownerOf(client.getPort(), serverPort)
            .filter(any -> client.equals(LoopbackSockets.loopbackAddress(client.getPort())));
    return table.isEmpty()
        || (owner.isPresent()
            && (owner.get().equals(ROOT_UID)
                || owner.equals(ownerOf(serverPort, client.getPort()))));
  }

  private Optional<String> ownerOf(int localPort, int remotePort) {
    return Pattern.compile(CONNECTION_LINE_FORMAT.formatted(localPort, remotePort))
        .matcher(table)
        .results()
        .map(line -> line.group(1))
        .findFirst();
  }
}
