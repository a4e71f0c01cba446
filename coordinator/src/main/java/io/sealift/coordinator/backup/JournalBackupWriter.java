package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.digest.Hashes;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Writes records to a backup file. Confined to one thread. */
public final class JournalBackupWriter {
  private final DigestOutputStream digestStream;
  private final DataOutputStream out;
  private long recordCount;

  public JournalBackupWriter(OutputStream file) throws IOException {
    this.digestStream = new DigestOutputStream(file, Hashes.newSha256());
    this.out = new DataOutputStream(new BufferedOutputStream(digestStream, 1 << 16));
    out.writeInt(JournalBackupFormat.MAGIC);
    out.writeByte(JournalBackupFormat.VERSION);
  }

  void write(String key, byte @Nullable [] value, Headers headers) throws IOException {
    out.writeByte(value == null ? JournalBackupFormat.TOMBSTONE : JournalBackupFormat.RECORD);
    writeBytes(key.getBytes(UTF_8));
    if (value != null) {
      writeBytes(value);
    }
    Header[] headerArray = headers.toArray();
    if (headerArray.length > JournalBackupFormat.MAX_HEADERS) {
      throw new IOException("a record of the journal has %d headers".formatted(headerArray.length));
    }
    out.writeByte(headerArray.length);
    for (Header header : headerArray) {
      writeBytes(header.key().getBytes(UTF_8));
      writeBytes(header.value());
    }
    recordCount++;
  }

  private void writeBytes(byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /**
   * Writes the end mark and returns the number of records. A file without an end mark is
   * incomplete.
   */
  long end() throws IOException {
    out.writeByte(JournalBackupFormat.END);
    out.writeLong(recordCount);
    out.flush();
    out.write(digestStream.getMessageDigest().digest());
    out.flush();
    return recordCount;
  }
}
