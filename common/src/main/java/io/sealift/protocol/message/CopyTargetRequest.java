package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonView;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * One target of a {@link CopyRequest}. The engine checks the fields.
 *
 * @param region the target region's id
 * @param encrypt whether to encrypt the copy with a key of the target region's key service ({@code
 *     Copy and Encrypt}); by default, the copy is encrypted like its source
 * @param keyId the customer key, only with {@code encrypt}; by default, the region's service key
 * @param name the copy's name, 2 to 128 characters; by default, the source's name
 * @param tags added to the source's tags; for the same key, these values are used
 * @param retentionDays 1 to 65536 days that the copy of a snapshot should be kept, without a limit
 *     by default. The value is only shown: nothing is deleted
 * @param baseId an older version in the target region: an image, or for the copy of a snapshot, a
 *     snapshot. Blocks that it already has are not transferred. By default, the engine chooses one
 */
@RecordBuilder
public record CopyTargetRequest(
    String region,
    Optional<Boolean> encrypt,
    Optional<String> keyId,
    Optional<String> name,
    Optional<String> description,
    Optional<String> resourceGroup,
    Optional<Map<String, String>> tags,
    Optional<Integer> retentionDays,
    @JsonView(Hint.class) Optional<String> baseId)
    implements CopyTargetRequestBuilder.With {
  /**
   * A Jackson view that marks request fields which do not affect the resulting image. A retry with
   * the same request token may change these fields, and still counts as the same request.
   */
  public interface Hint {}

  public static CopyTargetRequest to(RegionId region) {
    return CopyTargetRequestBuilder.builder().region(region.value()).build();
  }
}
