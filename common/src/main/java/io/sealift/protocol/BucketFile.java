package io.sealift.protocol;

import io.sealift.copy.AccountId;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A disk image file in a region's exchange directory. The account is a folder in this directory,
 * and the bucket is a folder in the account's folder. The object is a file in the bucket, perhaps
 * in further folders.
 *
 * @param format the label of an {@code ImageFormat}, such as {@code qcow2}
 * @param diskBytes size of the disk to create, if it differs from the size of the file's content
 */
public record BucketFile(
    AccountId account, String bucket, String object, String format, Optional<Long> diskBytes) {
  /** The form of a bucket's name, for imports and exports. */
  public static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]");
}
