package io.sealift.agent.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.copy.AccountId;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FileInspection;
import io.sealift.protocol.ForeignText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Path of a file below an exchange directory. It consists of plain names, so it cannot lead out of
 * the directory. Names that start with a dot are reserved for agents.
 *
 * @param folders the folders below the exchange directory: first the account's, then the bucket
 */
record BucketPath(List<Path> folders, Path name) {

  private static final int MAX_OBJECT_BYTES = 1023;
  private static final int MAX_NAME_BYTES = 200;

  BucketPath {
    folders = List.copyOf(folders);
  }

  static BucketPath of(AccountId account, String bucket, String object)
      throws FileRefusedException {
    List<Path> parts = new ArrayList<>(bucket(account, bucket));
    if (object.getBytes(UTF_8).length > MAX_OBJECT_BYTES) {
      throw invalidObject();
    }
    for (String part : object.split("/", -1)) {
      boolean plain =
          !part.isEmpty()
              && !part.startsWith(".")
              && part.getBytes(UTF_8).length <= MAX_NAME_BYTES
              && part.indexOf('\\') < 0
              && ForeignText.isPrintable(part);
      if (!plain) {
        throw invalidObject();
      }
      parts.add(path(part));
    }
    return new BucketPath(parts.subList(0, parts.size() - 1), parts.get(parts.size() - 1));
  }

  /** Path of the incomplete file, below the exchange directory. */
  Path part(String mark) {
    Path folder = folders.stream().reduce(Path::resolve).orElseThrow();
    return folder.resolve("." + name + "." + mark + ".part");
  }

  static List<Path> bucket(AccountId account, String bucket) throws FileRefusedException {
    if (!BucketFile.BUCKET.matcher(bucket).matches()) {
      throw new FileRefusedException(
          FileInspection.Kind.NO_BUCKET,
          "the bucket name is invalid; use 3 to 63 lower-case letters, digits and hyphens,"
              + " with no hyphen at either end");
    }
    return List.of(Path.of(account.value()), Path.of(bucket));
  }

  private static Path path(String part) throws FileRefusedException {
    try {
      return Path.of(part);
    } catch (InvalidPathException e) {
      throw invalidObject(); // The file system does not support these characters.
    }
  }

  private static FileRefusedException invalidObject() {
    return new FileRefusedException(
        FileInspection.Kind.NO_OBJECT,
        "the file name is invalid; use at most %d bytes, in parts of 1 to %d bytes"
                .formatted(MAX_OBJECT_BYTES, MAX_NAME_BYTES)
            + " with no leading dot, backslash or control character");
  }

  static FileRefusedException noBucket() {
    return new FileRefusedException(
        FileInspection.Kind.NO_BUCKET, "there is no such folder in the exchange directory");
  }

  static FileRefusedException noObject() {
    return new FileRefusedException(
        FileInspection.Kind.NO_OBJECT, "there is no such file in the exchange directory");
  }
}
