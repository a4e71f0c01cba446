package io.sealift.operations.audit;

import java.io.IOException;

/** Receives audit records. Safe for use by many threads. */
@FunctionalInterface
public interface AuditDestination extends AutoCloseable {
  /**
   * Appends one record.
   *
   * @param line without its line end
   * @throws IOException if the line was not written completely. The next record still starts on a
   *     new line
   */
  void append(String line) throws IOException;

  @Override
  default void close() {}
}
