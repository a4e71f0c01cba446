package io.sealift.client.input;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.sealift.client.format.FileKind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.ProxyInputStream;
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

  /**
   * The xz decoder's memory limit: twice the need of {@code xz -9} files. The zstd decoder has a
   * built-in limit of 128 MiB.
   */
  private static final int XZ_MEMORY_KIB = 130 << 10;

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
   * Returns the unpacked bytes. A read fails if the data is cut off or damaged, or if other bytes
   * follow it.
   */
  InputStream unpack(InputStream compressed) throws IOException {
    ReadLimitInputStream limited = new ReadLimitInputStream(compressed);
    InputStream buffered = new BufferedInputStream(limited, 64 << 10);
    InputStream decompressed =
        switch (this) {
          // Avoid the JDK's GZIPInputStream, because it silently ignores a damaged second stream.
          case GZIP ->
              GzipCompressorInputStream.builder()
                  .setInputStream(buffered)
                  .setDecompressConcatenated(true)
                  .get();
          case XZ -> new XZInputStream(buffered, XZ_MEMORY_KIB);
          case ZSTD -> new ZstdInputStreamNoFinalizer(new LastByteDeferringInputStream(buffered));
          case BZIP2 -> new BZip2CompressorInputStream(buffered, true);
        };
    return new ProxyInputStream(decompressed) {
      @Override
      protected void afterRead(int count) {
        limited.consumedBytes = 0;
      }
    };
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
    protected void afterRead(int count) throws IOException {
      consumedBytes += count;
      if (consumedBytes > MAX_BYTES) {
        throw new IOException("a header is too long");
      }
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
