package io.sealift.cli.argument;

import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.SnapshotJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An image, snapshot, key, job or operation that {@link ResourceResolver} has found.
 *
 * @param answer an {@link ImageFound} for an image, and otherwise the API's record of the object
 * @param region empty for a job
 * @param name empty if the object has none
 */
public record ResolvedResource(
    Record answer, String id, String region, String name, Instant createdAt) {
  static ResolvedResource of(ImageFound lookup) {
    ImageJson image = lookup.image();
    return new ResolvedResource(
        lookup, image.imageId().value(), image.region().value(), image.name(), image.createdAt());
  }

  static ResolvedResource of(ImageJson image) {
    return of(new ImageFound(image, List.of(), Optional.empty()));
  }

  static ResolvedResource of(SnapshotJson snapshot) {
    return new ResolvedResource(
        snapshot,
        snapshot.snapshotId().value(),
        snapshot.region().value(),
        snapshot.name(),
        snapshot.createdAt());
  }

  static ResolvedResource of(KeyJson key) {
    return new ResolvedResource(
        key, key.keyId().value(), key.region().value(), key.name(), key.createdAt());
  }

  static ResolvedResource of(JobJson job) {
    return new ResolvedResource(
        job, job.jobId().value(), "", job.name().orElse(""), job.createdAt());
  }

  static ResolvedResource of(OperationJson operation) {
    return new ResolvedResource(
        operation,
        operation.operationId().value(),
        operation.region().value(),
        "",
        operation.createdAt());
  }

  public <T extends Record> T as(Class<T> type) {
    return type.cast(answer);
  }

  /**
   * Returns a warning for the user if the image's region lacks the latest version, or the image's
   * version is withdrawn.
   */
  public Optional<String> notice() {
    return answer instanceof ImageFound lookup ? lookup.notice() : Optional.empty();
  }

  /** Formats this object as one line in the list of matches for an ambiguous name. */
  String line(Instant now) {
    return Stream.of(id, region, name, QuantityFormat.age(createdAt, now))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("  "));
  }
}
