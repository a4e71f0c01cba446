package io.sealift.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.copy.AccountId;
import java.util.List;
import java.util.Optional;

/**
 * A coordinator's request to check files in a region's exchange directory: the body of {@code POST
 * /v1/file-inspections}.
 *
 * @param account the account that wants to import or export
 * @param bucket a folder of the account that must exist
 * @param format a format that the region's agents must be able to write
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record FileInspection(
    AccountId account, Optional<String> bucket, Optional<String> format, List<BucketFile> files) {
  /** The most disks of an image, and so the most files in one inspection. */
  public static final int MAX_DISKS = 17;

  public FileInspection {
    files = List.copyOf(files);
  }

  /** The agent's response: all files, in order, or the first problem. */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record Result(List<FoundFile> files, Optional<Problem> problem) {
    public Result {
      files = List.copyOf(files);
    }
  }

  /**
   * Why a file cannot be used.
   *
   * @param index index of the file, counted from 0
   * @param reason one line for users
   */
  public record Problem(Kind kind, int index, String reason) {
    public Problem {
      reason = ForeignText.of(reason);
    }
  }

  /** The kind of a problem. */
  public enum Kind {
    /** The region has no exchange directory. */
    NO_DIRECTORY,
    /** The folder does not exist, or its name is not allowed. */
    NO_BUCKET,
    /** The file does not exist, or its name is not allowed. */
    NO_OBJECT,
    /** The file does not have the declared format, or is not known to be harmless. */
    FORMAT,
    /** The region's agents do not convert files with {@code qemu-img}. */
    NO_CONVERSION,
    /** The disk is too large, or larger than the requested size. */
    SIZE
  }
}
