package io.sealift.coordinator.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonView;
import io.sealift.protocol.CopyTargetRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request to upload an image. The engine checks the fields.
 *
 * @param baseId an older version in the region: an image. The client does not send its equal
 *     blocks. The engine chooses one by default.
 * @param transfer {@code auto}, {@code plain}, {@code compact} or {@code full}; how the client
 *     sends blocks. The cluster's settings decide by default.
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ImportRequest(
    String requestToken,
    String region,
    String name,
    Optional<String> description,
    List<Disk> disks,
    Optional<Boolean> encrypt,
    Optional<String> keyId,
    Optional<String> resourceGroup,
    Optional<Map<String, String>> tags,
    @JsonView(CopyTargetRequest.Hint.class) Optional<String> baseId,
    @JsonView(CopyTargetRequest.Hint.class) Optional<String> transfer) {
  public ImportRequest {
    disks = List.copyOf(disks);
  }

  /** One disk. The system disk is first in the list. */
  public record Disk(long sizeBytes) {}
}
