package io.sealift.system.simulation.network;

import io.sealift.system.simulation.runtime.Simulation;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Requires a new salt for each segment file, also for an unfinished one. Nonces are counters, so
 * two files with one data key and one salt would use the same nonces. The layout is that of
 * docs/dev/formats.md.
 */
final class SaltCheck {
  private static final int MAGIC = 0x534C5347;
  private static final int SALT_OFFSET = 64;
  private static final int SALT_LENGTH = 32;

  private final Simulation simulation;
  private final Map<String, Object> writersBySalt = new HashMap<>();

  SaltCheck(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Looks at bytes that an open file gets at its start. */
  void headWritten(Object file, ByteBuffer bytes) {
    ByteBuffer head = bytes.slice();
    if (head.remaining() >= SALT_OFFSET + SALT_LENGTH && head.getInt(0) == MAGIC) {
      byte[] salt = new byte[SALT_LENGTH];
      head.get(SALT_OFFSET, salt);
      if (!writersBySalt
          .computeIfAbsent(HexFormat.of().formatHex(salt), any -> file)
          .equals(file)) {
        simulation.fail(new AssertionError("R21: two segment files have the same salt"));
      }
    }
  }
}
