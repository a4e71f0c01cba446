package io.sealift.agent.store.s3;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Provides the credentials for each S3 request. Error messages are one line long, and never include
 * a file's content. Thread-safe.
 */
final class BucketCredentials implements AwsCredentialsProvider, AutoCloseable {
  private final Optional<Path> file;
  private final DefaultCredentialsProvider defaultProvider =
      DefaultCredentialsProvider.builder().build();

  /** No usable S3 credentials were found. The message tells the operator what to set. */
  static final class MissingCredentialsException extends RuntimeException {
    MissingCredentialsException(String message) {
      super(message);
    }
  }

  BucketCredentials(Optional<Path> file) {
    this.file = file;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return file.map(BucketCredentials::read).orElseGet(defaultProvider::resolveCredentials);
    } catch (SdkException
        | IllegalArgumentException
        | IllegalStateException
        | UncheckedIOException e) {
      String reason =
          file.isPresent()
              ? "s3.credentials-file must be a readable file with [default], aws_access_key_id and"
                  + " aws_secret_access_key"
              : "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                  + " s3.credentials-file";
      throw SdkClientException.create(reason, new MissingCredentialsException(reason));
    }
  }

  private static AwsCredentials read(Path file) {
    try (ProfileCredentialsProvider profile =
        ProfileCredentialsProvider.builder()
            .profileName("default")
            .profileFile(
                ProfileFile.builder().type(ProfileFile.Type.CREDENTIALS).content(file).build())
            .build()) {
      return profile.resolveCredentials();
    }
  }

  @Override
  public void close() {
    defaultProvider.close();
  }
}
