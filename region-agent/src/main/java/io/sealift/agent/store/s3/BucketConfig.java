package io.sealift.agent.store.s3;

import io.sealift.net.dial.WebUrl;
import io.sealift.runtime.config.ConfigCheck;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of a store in a bucket. */
public final class BucketConfig {
  public static final ConfigKey<BucketUrl> URL =
      ConfigKey.optional(
          "s3.url",
          new ConfigType<>("s3://BUCKET/PREFIX", BucketUrl::parse),
          "Puts the region's store into this bucket, which must exist.");
  public static final ConfigKey<URI> ENDPOINT =
      ConfigKey.optional(
          "s3.endpoint",
          new ConfigType<>("URL", BucketConfig::parseEndpoint),
          "Address of the S3 server. Default: AWS_ENDPOINT_URL, or else Amazon S3.");
  public static final ConfigKey<String> REGION =
      ConfigKey.optional(
          "s3.region",
          ConfigType.TEXT,
          "The S3 server's name for its region. Default: AWS_REGION, the AWS profile, or"
              + " us-east-1.");
  public static final ConfigKey<Path> CREDENTIALS =
      ConfigKey.optional(
          "s3.credentials-file",
          ConfigType.PATH,
          "An AWS credentials file with the profile default. It is read again when it changes."
              + " Default: the usual sources of the AWS SDK.");
  private static final ConfigKey<BucketSettings.Addressing> ADDRESSING =
      ConfigKey.withDefault(
          "s3.addressing",
          ConfigType.oneOf(BucketSettings.Addressing.class),
          "auto",
          "Where requests name the bucket. auto means path, except for Amazon S3.");
  private static final ConfigKey<Path> AUTHORITY =
      ConfigKey.optional(
          "s3.ca",
          ConfigType.PATH,
          "Authority of the S3 server's certificate, in PEM. Default: those of the machine.");

  /**
   * The local disk space for buffering segments until they are uploaded to the bucket. It fits two
   * segments of the maximum size, 2 GiB.
   */
  private static final long MAX_SCRATCH_BYTES = 4L << 30;

  public static final List<ConfigKey<?>> KEYS =
      List.of(URL, ENDPOINT, REGION, ADDRESSING, AUTHORITY, CREDENTIALS);

  private BucketConfig() {}

  public static List<String> problems(ConfigValues values) {
    if (values.isSet(AUTHORITY)
        && values.find(ENDPOINT).filter(url -> url.getScheme().equals("http")).isPresent()) {
      return List.of("s3.ca: needs an s3.endpoint with https://");
    }
    return KEYS.stream()
        .filter(key -> values.isSet(key) && !values.isSet(URL))
        .map(key -> "%s: needs %s".formatted(key.name(), URL.name()))
        .toList();
  }

  /** Reads the bucket's settings. Returns empty if the store is a directory. */
  public static Optional<BucketSettings> of(ConfigValues values) {
    return values
        .find(URL)
        .map(url ->
            new BucketSettings(
                url,
                values.find(ENDPOINT),
                values.find(REGION),
                values.get(ADDRESSING),
                values.find(AUTHORITY),
                values.find(CREDENTIALS),
                MAX_SCRATCH_BYTES));
  }

  /**
   * Returns a check that rejects an S3 URL in a directory setting, where it would be treated as a
   * local path.
   */
  public static ConfigCheck rejectBucketUrlIn(ConfigKey<Path> directory) {
    return values ->
        values.find(directory).filter(path -> path.startsWith("s3:")).stream()
            .map(path ->
                "%s: must be a directory; a bucket belongs in %s"
                    .formatted(directory.name(), URL.name()))
            .toList();
  }

  static URI parseEndpoint(String text) {
    try {
      return WebUrl.parse(text).plainUri();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("must be an address such as https://s3.example:9000", e);
    }
  }
}
