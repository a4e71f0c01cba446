package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup of the journal as a stream. The checksum is at the end of the file, so callers
 * must not rely on the records until the read has finished.
 */
final class JournalBackupReader {
  private final DigestInputStream digestStream;
  private final DataInputStream in;
  private long recordCount;

  private JournalBackupReader(InputStream file) {
    this.digestStream =
        new DigestInputStream(new BufferedInputStream(file, 1 << 16), Hashes.newSha256());
    this.in = new DataInputStream(digestStream);
  }

  /**
   * Passes all records to {@code sink}, in order, and returns their number.
   *
   * @throws IOException if the file cannot be read, is not a backup, or is incomplete or altered;
   *     the message names the file
   */
  static long read(
      String name, InputStream stream, Consumer<ProducerRecord<String, byte @Nullable []>> sink)
      throws IOException {
    try {
      return new JournalBackupReader(stream).read(name, sink);
    } catch (EOFException e) {
      throw new IOException("%s: is incomplete or damaged, use another backup".formatted(name), e);
    }
  }

  private long read(String name, Consumer<ProducerRecord<String, byte @Nullable []>> sink)
      throws IOException {
    if (in.readInt() != JournalBackupFormat.MAGIC) {
      throw new IOException("%s: is not a journal backup".formatted(name));
    }
    int version = in.readUnsignedByte();
    if (version != JournalBackupFormat.VERSION) {
      throw new IOException(
          "%s: has version %d, but only %d is supported"
              .formatted(name, version, JournalBackupFormat.VERSION));
    }
    for (int kind = in.readUnsignedByte();
        kind != JournalBackupFormat.END;
        kind = in.readUnsignedByte()) {
      require(kind == JournalBackupFormat.RECORD || kind == JournalBackupFormat.TOMBSTONE);
      String key = readString();
      byte @Nullable [] value = kind == JournalBackupFormat.RECORD ? readBytes() : null;
      ProducerRecord<String, byte @Nullable []> record =
          new ProducerRecord<>(Topics.DEFAULT.journal(), 0, key, value);
      for (int remainingHeaders = in.readUnsignedByte(); remainingHeaders > 0; remainingHeaders--) {
        record.headers().add(readString(), readBytes());
      }
      sink.accept(record);
      recordCount++;
    }
    require(in.readLong() == recordCount);
    byte[] digest = digestStream.getMessageDigest().digest();
    require(Arrays.equals(in.readNBytes(digest.length), digest));
    require(in.read() < 0);
    return recordCount;
  }

  private String readString() throws IOException {
    return new String(readBytes(), UTF_8);
  }

  private byte[] readBytes() throws IOException {
    int length = in.readInt();
    require(length >= 0 && length <= KafkaSettings.MAX_RECORD_BYTES);
    byte[] bytes = in.readNBytes(length);
    require(bytes.length == length);
    return bytes;
  }

  // Truncated and altered files get the same error message, because the remedy is the same.
  private static void require(boolean isValid) throws EOFException {
    if (!isValid) {
      throw new EOFException("not as it was written");
    }
  }
}
