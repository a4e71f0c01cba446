package io.sealift.coordinator.api.console;

import io.sealift.model.digest.Hashes;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/**
 * A file of the console in memory.
 *
 * @param etag identifies the content, so that browsers need not download the same content again
 */
record ConsoleFile(String mediaType, String etag, Buffer uncompressed, Buffer gzipped) {
  static ConsoleFile of(String mediaType, byte[] content) {
    String etag = "\"%.32s\"".formatted(Hashes.sha256Hex(content));
    return new ConsoleFile(mediaType, etag, Buffer.buffer(content), gzip(content));
  }

  private static Buffer gzip(byte[] content) {
    ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(gzipped)) {
      out.write(content);
    } catch (IOException e) {
      throw new IllegalStateException("memory cannot be written", e);
    }
    return Buffer.buffer(gzipped.toByteArray());
  }
}
