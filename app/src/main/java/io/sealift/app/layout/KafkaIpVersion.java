package io.sealift.app.layout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets a site without IPv4 reach a head office that has both IP versions. Kafka's clients use only
 * the version of a name's first address, and Java puts IPv4 first. The system's order (RFC 6724)
 * would be no better for all sites, because it prefers IPv6 even if a firewall blocks that. So
 * {@code join} records in a marker file if it has connected over IPv6.
 */
public final class KafkaIpVersion {
  private static final String MARKER = "kafka-over-ipv6";

  private KafkaIpVersion() {}

  /** Creates or deletes the marker, for this machine's own address on a connection to Kafka. */
  public static void save(MachineLayout layout, String localAddress) throws IOException {
    Path marker = layout.settings().resolve(MARKER);
    if (localAddress.contains(":")) {
      layout.writeSettings(marker, "# While this file exists, the agent may prefer IPv6.\n");
    } else {
      layout.deleteSettings(marker);
    }
  }

  /**
   * Makes Java keep the system's order of addresses if these arguments start the agent or the
   * doctor of a marked site. Call it first, because Java reads the property only once.
   */
  public static void apply(List<String> arguments) {
    if (isMarked(arguments)) {
      System.getProperties().putIfAbsent("java.net.preferIPv6Addresses", "system");
    }
  }

  static boolean isMarked(List<String> arguments) {
    if (arguments.isEmpty() || !List.of("region-agent", "doctor").contains(arguments.get(0))) {
      return false;
    }
    Path marker = MachineLayout.PACKAGE.settings().resolve(MARKER);
    List<String> tokens =
        arguments.stream()
            .flatMap(argument -> Stream.of(argument.split("(?<=^--config|^--dir)=", 2)))
            .toList();
    for (int i = 1; i < tokens.size(); i++) {
      if (tokens.get(i - 1).equals("--config")) {
        marker = Path.of(tokens.get(i)).resolveSibling(MARKER);
      } else if (tokens.get(i - 1).equals("--dir")) {
        marker = Path.of(tokens.get(i), MARKER);
      }
    }
    return Files.exists(marker);
  }
}
