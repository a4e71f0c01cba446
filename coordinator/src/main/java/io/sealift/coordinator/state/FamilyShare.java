package io.sealift.coordinator.state;

import io.sealift.copy.AccountId;
import io.sealift.copy.ImageId;
import io.sealift.copy.Right;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets another account read one version or all versions of a name, in all regions. It also covers
 * later images, and ends with the last image that it covers.
 *
 * @param id random, so that the tickets of a withdrawn share do not work under a new one
 * @param number empty for all versions
 */
public record FamilyShare(
    String id, FamilyId family, Optional<Integer> number, AccountId account, Instant since)
    implements Entity {
  public static final String KIND = "family-share/";

  /** Returns the shares of a name and of its versions, ordered by account. */
  public static List<FamilyShare> of(ClusterState state, FamilyId family) {
    return List.copyOf(state.all(FamilyShare.class, prefix(family)));
  }

  /** Like {@link #of}, but also returns those that wait for the confirmation of a restore. */
  public static List<FamilyShare> withSuspended(ClusterState state, FamilyId family) {
    return Stream.concat(
            of(state, family).stream(),
            state.all(Suspended.OfFamily.class, Suspended.KIND + prefix(family)).stream()
                .map(Suspended.OfFamily::share))
        .toList();
  }

  private static String prefix(FamilyId family) {
    return KIND + family + "/";
  }

  @Override
  public String key() {
    return prefix(family) + account + "/" + number.map(String::valueOf).orElse("all");
  }

  @Override
  public Set<Right> rights() {
    return Set.of(Right.share(id));
  }

  public boolean covers(int version) {
    return number.orElse(version) == version;
  }

  /** Returns the images that it covers now. */
  public Stream<ImageId> images(ClusterState state) {
    return number
        .map(Stream::of)
        .orElseGet(() -> state.families().numbers(family))
        .flatMap(each -> state.families().images(family.version(each)).stream());
  }

  /** As {@code web} or {@code web:7}. */
  public String words() {
    return family.name() + number.map(each -> ":" + each).orElse("");
  }
}
