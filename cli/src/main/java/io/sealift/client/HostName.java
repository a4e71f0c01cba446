package io.sealift.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads this machine's host name from the kernel. {@code InetAddress.getLocalHost()} needs a name
 * service, which a container may lack.
 */
public final class HostName {
  private static final Path FILE = Path.of("/proc/sys/kernel/hostname");

  private HostName() {}

  /** Returns the kernel's host name, or empty without {@code /proc}. */
  public static Optional<String> read() throws IOException {
    return Files.exists(FILE)
        ? Files.readAllLines(FILE).stream().findFirst().map(String::strip)
        : Optional.empty();
  }
}
