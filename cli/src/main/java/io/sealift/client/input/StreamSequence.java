package io.sealift.client.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.input.CloseShieldInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks consecutive streams of gzip or bzip2. Like these programs, it ignores other bytes after
 * the last stream, such as padding or OpenWrt's signature, unless they may be a damaged stream. Not
 * thread-safe.
 */
final class StreamSequence extends InputStream {
  /** More than this is no signature. Zeros do not count. */
  private static final int MAX_TRAILER_BYTES = 64 << 10;

  private final InputStream compressed;
  private final byte[] magicNumber;
  private final IOFunction<InputStream, InputStream> decoder;
  private final Consumer<String> warnings;
  private @Nullable InputStream current;

  /**
   * Starts to unpack.
   *
   * @param compressed must support marks
   * @param decoder unpacks one stream, and leaves its input right after it
   */
  StreamSequence(
      InputStream compressed,
      String magicNumber,
      IOFunction<InputStream, InputStream> decoder,
      Consumer<String> warnings)
      throws IOException {
    this.compressed = compressed;
    this.magicNumber = magicNumber.getBytes(StandardCharsets.ISO_8859_1);
    this.decoder = decoder;
    this.warnings = warnings;
    current = decoder.apply(CloseShieldInputStream.wrap(compressed));
  }

  @Override
  public int read() throws IOException {
    byte[] single = new byte[1];
    return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (current != null) {
      int count = current.read(target, offset, length);
      if (count >= 0) {
        return count;
      }
      close();
      current = startsStream() ? decoder.apply(CloseShieldInputStream.wrap(compressed)) : null;
    }
    return -1;
  }

  /** Whether another stream follows. Otherwise it reads the rest. */
  private boolean startsStream() throws IOException {
    compressed.mark(magicNumber.length);
    byte[] start = compressed.readNBytes(magicNumber.length);
    compressed.reset();
    // With one wrong byte, or cut off, it is a damaged stream, which the decoder refuses.
    long equalBytes =
        IntStream.range(0, start.length)
            .filter(index -> start[index] == magicNumber[index])
            .count();
    if (equalBytes > 0 && equalBytes >= start.length - 1) {
      return true;
    }
    int trailerBytes = 0;
    for (int next = compressed.read(); next >= 0; next = compressed.read()) {
      if (next != 0 && ++trailerBytes > MAX_TRAILER_BYTES) {
        throw new IOException("much other data follows it");
      }
    }
    if (trailerBytes > 0) {
      warnings.accept(
          "other bytes follow the compressed data, such as a signature; they are not imported");
    }
    return false;
  }

  @Override
  public void close() throws IOException {
    if (current != null) {
      current.close();
      current = null;
    }
  }
}
