package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import io.sealift.model.WriteFailureCause;

/**
 * Where and why an agent cannot write. It has no free text, so the cause can also appear in metrics
 * and chat messages, which never show a site's untrusted text.
 */
public record WriteProblem(Target target, WriteFailureCause cause) {
  /** The places that an agent writes, the most important first. They may share one disk. */
  public enum Target {
    BUCKET,
    /**
     * The store's local directory. If the store is an S3 bucket, the directory holds the scratch
     * files and the saved view.
     */
    STORE,
    KEY_RING,
    AUDIT_LOG,
    /** A storage location that only a newer Sealift release knows. */
    @JsonEnumDefaultValue
    OTHER
  }

  /** Describes the problem, for example "the disk of its store is read-only". */
  public String describe() {
    return switch (target) {
          case BUCKET -> "its bucket";
          case STORE -> "the disk of its store";
          case KEY_RING -> "the disk of its key ring";
          case AUDIT_LOG -> "the disk of its audit log";
          case OTHER -> "a part of its storage";
        }
        + switch (cause) {
          case READ_ONLY -> " is read-only";
          case FULL -> " is full";
          case DENIED -> " denies the agent's writes";
          case OTHER -> " takes no writes";
        };
  }
}
