package io.sealift.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * Names something that a ticket depends on: {@code access-key/ID}, {@code sign-ins/ID/N}, {@code
 * key/ID}, {@code image/ID} or {@code share/ID}. When such a right is withdrawn, for example by
 * disabling the key or revoking the share, all tickets that list it become invalid.
 */
public record AccessRight(@JsonValue String name) {
  private static final String ACCESS_KEY_PREFIX = "access-key/";
  private static final int MAX_LENGTH = 200;

  @JsonCreator
  public AccessRight {
    if (name.isEmpty() || name.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("right must have 1 to 200 characters");
    }
  }

  public static AccessRight accessKey(String accessKeyId) {
    return new AccessRight(ACCESS_KEY_PREFIX + accessKeyId);
  }

  /**
   * Names the time in which an access key stays enabled. Unlike {@link #accessKey}, this right
   * never returns.
   */
  public static AccessRight signIns(String accessKeyId, long generation) {
    return new AccessRight("sign-ins/%s/%d".formatted(accessKeyId, generation));
  }

  public boolean namesAccessKey() {
    return name.startsWith(ACCESS_KEY_PREFIX);
  }

  public static AccessRight key(KeyId keyId) {
    return new AccessRight("key/" + keyId);
  }

  public static AccessRight image(ImageId imageId) {
    return new AccessRight("image/" + imageId);
  }

  public static AccessRight share(String shareId) {
    return new AccessRight("share/" + shareId);
  }

  @Override
  public String toString() {
    return name;
  }
}
