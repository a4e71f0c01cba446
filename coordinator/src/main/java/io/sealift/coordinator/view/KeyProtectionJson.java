package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.ProtectionIndex;
import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.KeyProtection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The protection of a region's keys, and its health.
 *
 * @param problem why an agent cannot use the keys now
 * @param unprotectedImages with Vault: the older images that the key ring alone decrypts; of the
 *     caller's account, or of all accounts for administrators
 * @param unprotectedSnapshots the same for disks, also those without an image
 * @param examples up to 10 of these images
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record KeyProtectionJson(
    KeyProtection.Kind kind,
    Optional<String> problem,
    long unprotectedImages,
    long unprotectedSnapshots,
    List<UnprotectedImage> examples) {
  private static final int MAX_EXAMPLES = 10;

  /** An image from before Vault. Its name ends with its version, as in {@code web:7}. */
  public record UnprotectedImage(ImageId imageId, String name, AccountId owner) {}

  /**
   * Combines the reports of a region's running agents, of which the weakest protection counts.
   * Empty without agents.
   */
  public static Optional<KeyProtectionJson> of(
      ClusterState state, List<AgentRegistered> agents, Predicate<AccountId> counted) {
    return agents.stream()
        .min(Comparator.comparing(agent -> agent.keyProtection().kind()))
        .map(
            weakest -> {
              KeyProtection.Kind kind = weakest.keyProtection().kind();
              Predicate<AccountId> owners = counted.and(any -> kind == KeyProtection.Kind.VAULT);
              ProtectionIndex index = state.protection();
              return new KeyProtectionJson(
                  kind,
                  AgentJson.firstProblem(agents, agent -> agent.keyProtection().problem()),
                  index.unprotectedImages(weakest.region(), owners),
                  index.unprotectedSnapshots(weakest.region(), owners),
                  index.someUnprotected(weakest.region(), owners, MAX_EXAMPLES).stream()
                      .map(
                          image ->
                              new UnprotectedImage(
                                  image.imageId(), image.version().toString(), image.account()))
                      .toList());
            });
  }
}
