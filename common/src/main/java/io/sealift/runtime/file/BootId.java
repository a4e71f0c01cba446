package io.sealift.runtime.file;

import io.sealift.model.digest.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * An id of this machine that changes at each boot. It hashes the kernel's boot id, which differs
 * between cloned VMs, and {@code /etc/machine-id}, which differs between system containers on one
 * kernel. It does not distinguish Docker containers.
 */
public final class BootId {
  /**
   * This machine's boot id, as 32 hexadecimal digits. Without Linux's {@code /proc}, the id is
   * unique to this process instead.
   */
  public static final String CURRENT = compute();

  private BootId() {}

  private static String compute() {
    String kernelBootId =
        read("/proc/sys/kernel/random/boot_id").orElseGet(() -> UUID.randomUUID().toString());
    return Hashes.shortSha256Hex(
        (kernelBootId + read("/etc/machine-id").orElse("")).getBytes(StandardCharsets.UTF_8));
  }

  private static Optional<String> read(String file) {
    try {
      return Optional.of(Files.readString(Path.of(file)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
