package io.sealift.client.input;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.sun.management.OperatingSystemMXBean;
import io.sealift.client.format.FileKind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.ProxyInputStream;
import org.tukaani.xz.MemoryLimitException;
import org.tukaani.xz.XZInputStream;

/**
 * The compressions that an import unpacks. A file may consist of several streams, as parallel
 * compressors write it.
 */
public enum Compression {
  GZIP(FileKind.GZIP, ".gz"),
  XZ(FileKind.XZ, ".xz"),
  ZSTD(FileKind.ZSTD, ".zst"),
  BZIP2(FileKind.BZIP2, ".bz2");

  /** The xz decoder's dictionary is on the heap, and must leave a quarter of it to the import. */
  private static final int XZ_MEMORY_KIB =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 1024 * 3 / 4);

  /** The largest window of zstd is 2 GiB, as with {@code --long=31}. */
  private static final int MAX_ZSTD_WINDOW_BITS = 31;

  private final FileKind kind;
  private final String suffix;

  Compression(FileKind kind, String suffix) {
    this.kind = kind;
    this.suffix = suffix;
  }

  static Optional<Compression> of(FileKind kind) {
    return Stream.of(values()).filter(compression -> compression.kind == kind).findFirst();
  }

  static Optional<Compression> ofFileName(String name) {
    return Stream.of(values())
        .filter(compression -> name.toLowerCase(Locale.ROOT).endsWith(compression.suffix))
        .findFirst();
  }

  /** Returns {@code web.raw} for {@code web.raw.gz}, and other names unchanged. */
  public static String unpackedName(String name) {
    return ofFileName(name)
        .map(compression -> name.substring(0, name.length() - compression.suffix.length()))
        .orElse(name);
  }

  String label() {
    return kind.label();
  }

  String suffix() {
    return suffix;
  }

  /**
   * Returns the unpacked bytes. A read fails if the data is cut off or damaged.
   *
   * @param warnings hears of other bytes after the data, which gzip and bzip2 ignore
   */
  InputStream unpack(InputStream compressed, Consumer<String> warnings) throws IOException {
    ReadLimitInputStream limited = new ReadLimitInputStream(compressed);
    InputStream buffered = new BufferedInputStream(limited, 64 << 10);
    InputStream decompressed =
        switch (this) {
          // Avoid the JDK's GZIPInputStream, because it silently ignores a damaged second stream.
          case GZIP ->
              new StreamSequence(
                  buffered, "\u001f\u008b\u0008", GzipCompressorInputStream::new, warnings);
          case XZ -> new XZInputStream(buffered, XZ_MEMORY_KIB);
          case ZSTD ->
              new ZstdInputStreamNoFinalizer(new LastByteDeferringInputStream(buffered))
                  .setLongMax(zstdWindowBits());
          case BZIP2 ->
              new StreamSequence(buffered, "BZh", BZip2CompressorInputStream::new, warnings);
        };
    return new ProxyInputStream(decompressed) {
      @Override
      protected void afterRead(int count) {
        limited.consumedBytes = 0;
      }
    };
  }

  /**
   * The window is outside of the heap, and may take half the memory of the machine or container.
   */
  private static int zstdWindowBits() {
    long memoryBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    return Math.min(
        MAX_ZSTD_WINDOW_BITS, Long.numberOfTrailingZeros(Long.highestOneBit(memoryBytes / 2)));
  }

  /** Whether a decoder has failed only because it may not take enough memory. */
  static boolean isMemoryLimit(Exception failure) {
    return failure instanceof MemoryLimitException
        || (failure instanceof ZstdIOException zstd
            && zstd.getErrorCode() == Zstd.errFrameParameterWindowTooLarge());
  }

  /**
   * Limits how many compressed bytes one read may consume, because Commons Compress would buffer a
   * gzip header of any length in memory.
   */
  private static final class ReadLimitInputStream extends ProxyInputStream {
    private static final int MAX_BYTES = 16 << 20;

    private long consumedBytes;

    ReadLimitInputStream(InputStream compressed) {
      super(compressed);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = super.read(target, offset, length);
      // The names in a header have no zeros, but padding after the data may have any length.
      consumedBytes = count > 0 && target[offset] != 0 ? consumedBytes + count : 0;
      if (consumedBytes > MAX_BYTES) {
        throw new IOException("a header is too long");
      }
      return count;
    }
  }

  /**
   * Holds back the last byte of each read until the next read. Otherwise the zstd library would not
   * notice a truncated frame if the frame before it ended in the same read.
   */
  private static final class LastByteDeferringInputStream extends PushbackInputStream {
    LastByteDeferringInputStream(InputStream compressed) {
      super(compressed);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = super.read(target, offset, length);
      if (count > 1) {
        unread(target[offset + --count]);
      }
      return count;
    }
  }
}
