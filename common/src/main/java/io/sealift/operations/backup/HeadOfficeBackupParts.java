package io.sealift.operations.backup;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.RecoveryKey;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files in a backup of the head office, such as {@code secrets.key}, in named groups. In the
 * backup, they precede the journal's records, and both are compressed together.
 *
 * @param parts the groups of files, keyed by name
 */
public record HeadOfficeBackupParts(Map<String, BackupContents> parts) {
  private static final int ZSTD_LEVEL = 6;

  /**
   * Selects a zstd window of 16 MiB. The journal repeats the same disk sketch for each image of a
   * version, often far apart, and a large window compresses these repeats.
   */
  private static final int WINDOW_LOG = 24;

  public HeadOfficeBackupParts {
    parts = Collections.unmodifiableMap(new TreeMap<>(parts));
  }

  /**
   * Writes these files as JSON and then the journal's records to {@code plainOutput}, compressed
   * with zstd but not encrypted. Closes the stream.
   */
  public void writeTo(OutputStream plainOutput, SealedBackup.Content journal) throws IOException {
    try (var zstd = new ZstdOutputStream(plainOutput, ZSTD_LEVEL);
        var output = new DataOutputStream(new BufferedOutputStream(zstd.setLong(WINDOW_LOG)))) {
      byte[] json = StrictJson.bytes(this);
      output.writeInt(json.length);
      output.write(json);
      journal.writeTo(output);
    }
  }

  /**
   * Decrypts and decompresses a backup of the head office, for {@link #readFrom}.
   *
   * @throws IOException if the backup has another recovery key or signer, or needs a newer release
   */
  public static InputStream open(SealedBackup backup, RecoveryKey key) throws IOException {
    return new BufferedInputStream(
        new ZstdInputStream(backup.open(key, key.publicHalf().headOffice())));
  }

  /** Reads the parts, and leaves the stream at the start of the journal. */
  public static HeadOfficeBackupParts readFrom(InputStream input) throws IOException {
    return ForwardCompatibleJson.read(
        input.readNBytes(new DataInputStream(input).readInt()), HeadOfficeBackupParts.class);
  }

  /**
   * Decrypts a backup of the head office, and returns its files, without the journal. Reads the
   * backup to its end, so that damage is found before anything is restored.
   */
  public static HeadOfficeBackupParts of(SealedBackup backup, RecoveryKey key) throws IOException {
    try (InputStream input = open(backup, key)) {
      HeadOfficeBackupParts parts = readFrom(input);
      input.transferTo(OutputStream.nullOutputStream());
      return parts;
    }
  }
}
