package io.sealift.coordinator.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.security.signature.Hashes;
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
  private final DigestOutputStream digested;
  private final DataOutputStream out;
  private long records;

  public JournalBackupWriter(OutputStream file) throws IOException {
    this.digested = new DigestOutputStream(file, Hashes.newSha256());
    this.out = new DataOutputStream(new BufferedOutputStream(digested, 1 << 16));
    out.writeInt(JournalBackupFormat.MAGIC);
    out.writeByte(JournalBackupFormat.VERSION);
  }

  void write(String key, byte @Nullable [] value, Headers headers) throws IOException {
    out.writeByte(value == null ? JournalBackupFormat.TOMBSTONE : JournalBackupFormat.RECORD);
    bytes(key.getBytes(UTF_8));
    if (value != null) {
      bytes(value);
    }
    Header[] all = headers.toArray();
    if (all.length > JournalBackupFormat.MAX_HEADERS) {
      throw new IOException("a record of the journal has %d headers".formatted(all.length));
    }
    out.writeByte(all.length);
    for (Header header : all) {
      bytes(header.key().getBytes(UTF_8));
      bytes(header.value());
    }
    records++;
  }

  private void bytes(byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /**
   * Writes the end mark and returns the number of records. A file without an end mark is
   * incomplete.
   */
  long end() throws IOException {
    out.writeByte(JournalBackupFormat.END);
    out.writeLong(records);
    out.flush();
    out.write(digested.getMessageDigest().digest());
    out.flush();
    return records;
  }
}
