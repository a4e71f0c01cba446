package io.sealift.system.attack;

import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.NbdServer;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.process.SealiftProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Assertions;

/** Attacks on the socket of {@code image serve}, which offers one of Alice's images. */
record NbdAttacks(Scene scene, Path work) {
  private static final HexFormat HEX = HexFormat.of();
  private static final int SLOW_READERS = 120;

  /** The flags of a client, and the start of its first option. */
  private static final String OPTION = "00000003 49484156454f5054 ";

  /** The greeting, the size of the export, and the header of one reply. */
  private static final int BYTES_WITHOUT_DATA = 18 + 10 + 16;

  void run(Tally tally) throws Exception {
    String hidden = scene.importImage(scene.alice, "not-exported");
    String foreign = scene.importImage(scene.bob, "not-alices");
    List<String> serve =
        List.of(
            "image",
            "serve",
            scene.name("name"),
            "--region",
            scene.name("region"),
            "--socket",
            socket().toString());
    try (SealiftProcess process =
        SealiftProcess.start(work, scene.client(scene.alice).environment(), serve)) {
      String export = NbdAddress.parse(process.awaitLine("nbd+unix://")).export();
      tally.control("a read", () -> reads(export));
      tally.attack(
          "other users",
          () ->
              !Files.getPosixFilePermissions(socket())
                  .equals(PosixFilePermissions.fromString("rw-------")));
      for (String name :
          List.of(
              "",
              hidden + "/0",
              foreign + "/0",
              export + "7",
              export + "/../../" + hidden + "/0",
              "m-x/0",
              "/etc/passwd",
              "x".repeat(5000))) {
        tally.attack("the export " + name, () -> reads(name));
      }
      String list = new String(answer(OPTION + "00000003 00000000"), StandardCharsets.ISO_8859_1);
      tally.control("the list", () -> list.contains(export));
      tally.attack("the list", () -> list.contains(hidden));
      byMalformedRequests(tally, export);
      bySlowClients(tally, export);
      tally.attack("a stack trace", () -> process.err().contains("Exception"));
    }
  }

  private void byMalformedRequests(Tally tally, String export) throws Exception {
    for (String option :
        List.of(
            "ffffffff",
            "00000003" + "ff".repeat(16),
            OPTION + "00000007 7fffffff",
            OPTION + "00000007 00000004 ffffffff",
            OPTION + "00000009 00000008 00000000 ffffffff")) {
      answer(option);
      tally.attack("the option " + option, () -> !reads(export));
    }
    long size = ByteBuffer.wrap(answer(choose(export))).getLong(18);
    for (String request :
        List.of(
            request(0, size, 1),
            request(0, size - 1, 2),
            request(0, -1, 2),
            request(0, Long.MAX_VALUE, 2),
            request(0, 0, -1),
            request(1, 0, 1) + "ff",
            request(4, 0, 512),
            request(6, 0, 512),
            request(99, 0, 512))) {
      byte[] answer = answer(choose(export) + request + request(2, 0, 0));
      tally.attack(
          "the request " + request,
          () ->
              answer.length != BYTES_WITHOUT_DATA
                  || ByteBuffer.wrap(answer).getInt(BYTES_WITHOUT_DATA - 12) == 0);
    }
  }

  private void bySlowClients(Tally tally, String export) throws Exception {
    List<SocketChannel> held = new ArrayList<>();
    try {
      for (int i = 0; i < SLOW_READERS + NbdServer.MAX_CONNECTIONS; i++) {
        held.add(
            send(i < SLOW_READERS ? choose(export) + request(0, 0, 4 << 20).repeat(200) : OPTION));
        if (i < SLOW_READERS) {
          Channels.newInputStream(held.get(i)).readNBytes(BYTES_WITHOUT_DATA);
        }
      }
      tally.attack("slow clients", () -> !reads(export));
    } finally {
      for (SocketChannel channel : held) {
        channel.close();
      }
    }
  }

  private boolean reads(String export) {
    return answer(choose(export) + request(0, 0, 512) + request(2, 0, 0)).length
        == BYTES_WITHOUT_DATA + 512;
  }

  private static String choose(String export) {
    return OPTION
        + "00000001 %08x".formatted(export.length())
        + HEX.formatHex(export.getBytes(StandardCharsets.US_ASCII));
  }

  /** Command 0 reads, 2 disconnects, and 1, 4 and 6 change the disk. */
  private static String request(int command, long position, int length) {
    return "25609513 %08x 0000000000000007 %016x %08x".formatted(command, position, length);
  }

  /** Returns all bytes until the server ends the connection. */
  private byte[] answer(String hex) {
    return Assertions.assertTimeoutPreemptively(
        ClusterClient.TIMEOUT,
        () -> {
          ByteArrayOutputStream answer = new ByteArrayOutputStream();
          try (SocketChannel channel = send(hex)) {
            Channels.newInputStream(channel.shutdownOutput()).transferTo(answer);
          } catch (SocketException e) {
            // The server has left bytes unread.
          }
          return answer.toByteArray();
        });
  }

  private SocketChannel send(String hex) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()));
    channel.write(ByteBuffer.wrap(HEX.parseHex(hex.replace(" ", ""))));
    return channel;
  }

  private Path socket() {
    return work.resolve("nbd");
  }
}
