package io.sealift.agent.store.s3;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a store on an S3 server: {@code s3://BUCKET/PREFIX}.
 *
 * @param prefix without a slash at either end; may be empty
 */
public record BucketUrl(String bucket, String prefix) {
  public static final String SCHEME = "s3://";

  private static final int MAX_LENGTH = 200;
  private static final Pattern URL_PATTERN =
      Pattern.compile(SCHEME + "([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/\\w[\\w.-]*)*)/?");

  /**
   * Parses a bucket URL. An invalid URL causes an {@link IllegalArgumentException}, with a message
   * that omits the URL.
   */
  public static BucketUrl parse(String text) {
    Matcher matcher = URL_PATTERN.matcher(text);
    if (text.length() > MAX_LENGTH || !matcher.matches()) {
      throw new IllegalArgumentException(
          "must be s3://BUCKET or s3://BUCKET/PREFIX, with up to 200 letters, digits, dots and"
              + " hyphens; a bucket has 3 to 63 of them, in lower case");
    }
    return new BucketUrl(matcher.group(1), matcher.group(2).replaceFirst("/", ""));
  }

  /** Returns the key of the object for a file of the store. */
  public String key(String name) {
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  @Override
  public String toString() {
    return SCHEME + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
