package io.sealift.coordinator.backup;

/**
 * Version 1 of the backup file, as docs/dev/formats.md describes it. Numbers are big-endian. {@code
 * bytes} means the length in 4 bytes, followed by the bytes:
 *
 * <pre>
 * "SLJB" ‖ 01
 * for each record:     01 ‖ bytes key ‖ bytes value ‖ headers
 * for each tombstone:  02 ‖ bytes key ‖ headers
 * at the end:           00 ‖ number of records in 8 bytes ‖ SHA-256 of all before it
 *
 * headers:  their number in 1 byte, then for each  bytes name ‖ bytes value
 * </pre>
 */
final class JournalBackupFormat {
  static final int MAGIC = 0x534C4A42;
  static final int VERSION = 1;

  static final int END = 0;
  static final int RECORD = 1;
  static final int TOMBSTONE = 2;

  static final int MAX_HEADERS = 255;

  private JournalBackupFormat() {}
}
