package io.sealift.protocol.message;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A user's request to copy one image, or one snapshot, to one or several regions. It is the body of
 * {@code POST /v1/jobs}. With the additional field {@code "version": 1}, it is also the value of a
 * record on {@code sealift.copy-requests}. The engine checks the fields, and a refusal names the
 * field.
 *
 * @param requestToken 1 to 64 visible ASCII characters; repeating a token returns the same job
 * @param region the source region's id
 * @param imageId the source image, unless only a snapshot is copied
 * @param snapshotId the source snapshot, unless an image is copied
 * @param priority 0 to 9, default 5; higher runs first
 * @param maxBytesPerSecond limit for each target; no limit by default
 * @param transfer how the blocks reach the targets: {@code auto}, {@code plain}, {@code compact} or
 *     {@code full}; by default, the cluster's settings decide
 */
@RecordBuilder
public record CopyRequest(
    String requestToken,
    String region,
    Optional<String> imageId,
    Optional<String> snapshotId,
    List<CopyTargetRequest> targets,
    Optional<Integer> priority,
    Optional<Long> maxBytesPerSecond,
    Optional<Boolean> dryRun,
    Optional<String> transfer)
    implements CopyRequestBuilder.With {
  public CopyRequest {
    targets = List.copyOf(targets);
  }

  /**
   * Returns a builder with the request token, the source region and the targets set. Other fields
   * keep their defaults.
   */
  public static CopyRequestBuilder of(
      String token, String region, List<CopyTargetRequest> targets) {
    return CopyRequestBuilder.builder().requestToken(token).region(region).targets(targets);
  }
}
