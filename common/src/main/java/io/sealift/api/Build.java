package io.sealift.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.digest.ImageDigest;
import java.util.Optional;

/**
 * What makes two versions equal: their bytes, and the machine that starts from them. The same bytes
 * for another kind of machine are another build.
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record Build(
    ImageDigest digest,
    Optional<String> bootMode,
    Optional<String> architecture,
    Optional<String> platform) {

  /**
   * Whether an import of this build would repeat an existing one. What the import leaves out makes
   * no difference, so a job cannot pass a withdrawal by forgetting an option.
   */
  public boolean matches(Build existing) {
    return digest.equals(existing.digest)
        && (bootMode.isEmpty() || bootMode.equals(existing.bootMode))
        && (architecture.isEmpty() || architecture.equals(existing.architecture))
        && (platform.isEmpty() || platform.equals(existing.platform));
  }
}
