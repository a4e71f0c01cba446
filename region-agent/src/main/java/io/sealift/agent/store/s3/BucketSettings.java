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

  /** Where a request names the bucket. */
  public enum Addressing {
    AUTO,
    PATH,
    VIRTUAL_HOST
  }
}
