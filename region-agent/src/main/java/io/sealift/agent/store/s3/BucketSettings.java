package io.sealift.agent.store.s3;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** How an agent reaches its bucket. {@link BucketConfig} describes each value. */
public record BucketSettings(
    BucketUrl url,
    Optional<URI> endpoint,
    Optional<String> region,
    Addressing addressing,
    Optional<Path> authority,
    Optional<Path> credentialsFile,
    long scratchBytes) {

  /**
   * The S3 addressing style: whether the bucket's name is in the URL's path or in its host name.
   */
  public enum Addressing {
    AUTO,
    PATH,
    VIRTUAL_HOST
  }
}
