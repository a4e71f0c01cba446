package io.sealift.operations.audit;

import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where a process writes its audit log.
 *
 * @param file the file for accepted actions. The other two {@link #files}, for refused and for
 *     rate-limited actions, are in the same directory. If empty, records go into the application
 *     log, under the logger {@code sealift.audit}
 * @param size the size at which a file is rotated
 * @param maxRotatedFiles how many rotated files to keep of each of these three kinds
 */
public record AuditSettings(Optional<Path> file, ByteSize size, int maxRotatedFiles) {
  private static final ConfigKey<Path> FILE =
      ConfigKey.optional(
          "log.audit-file",
          ConfigType.PATH,
          "File for the audit log, such as NAME.jsonl. Refused requests go into NAME-other.jsonl,"
              + " and accepted ones above a limit into NAME-more.jsonl. Default: records go into"
              + " the log, under the logger sealift.audit.");
  private static final ConfigKey<ByteSize> SIZE =
      ConfigKey.withDefault(
          "log.audit-file-size",
          ConfigType.size(ByteSize.parse("1MiB"), ByteSize.parse("10GiB")),
          "64MiB",
          "At this size, an audit file is renamed to FILE.1, and a new file starts. Of each of the"
              + " three files, 16 full ones are kept. On an almost full disk, NAME-other and"
              + " NAME-more keep fewer.");
  public static final List<ConfigKey<?>> KEYS = List.of(FILE, SIZE);

  public static final AuditSettings IN_LOG =
      new AuditSettings(Optional.empty(), ByteSize.parse("64MiB"), 16);

  /**
   * Returns the files of an audit log, for example {@code audit.jsonl} with accepted actions,
   * {@code audit-other.jsonl} with refused ones, and {@code audit-more.jsonl} with accepted ones
   * above the limit of an account.
   */
  static List<Path> files(Path file) {
    return List.of(file, sibling(file, "-other"), sibling(file, "-more"));
  }

  private static Path sibling(Path file, String suffix) {
    String name = String.valueOf(file.getFileName());
    int extensionStart = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
    return file.resolveSibling(
        name.substring(0, extensionStart) + suffix + name.substring(extensionStart));
  }

  public static AuditSettings of(ConfigValues values) {
    return new AuditSettings(values.find(FILE), values.get(SIZE), IN_LOG.maxRotatedFiles());
  }
}
