package io.sealift.coordinator.command;

import java.util.Set;

/** A rule for copies that only some APIs apply, such as the ECS API. */
public enum CopyOption {
  /** Refuses images above {@code CatalogPolicy.maxImageBytes}. */
  LIMITED_SIZE,
  /** Refuses a name that another image of the account has in the target region. */
  UNIQUE_NAMES,
  /** A copy has no name or description unless the request gives them. */
  NO_INHERITED_TEXTS,
  /**
   * Each request makes a new image, and names its source by id. If the request gives no name, the
   * copy does not become a version of its source's name.
   */
  ALWAYS_NEW_IMAGE,
  /** A target without a key gets the default key, also if the source has another one. */
  DEFAULT_KEY;

  /** The documented rules of {@code CopyImage}. */
  public static final Set<CopyOption> ECS =
      Set.of(LIMITED_SIZE, UNIQUE_NAMES, NO_INHERITED_TEXTS, ALWAYS_NEW_IMAGE);
}
