package io.sealift.coordinator.command;

import java.util.Set;

/** Optional copy behaviour that only some APIs request, such as the ECS API. */
public enum CopyOption {
  /** Refuses images above {@code CatalogPolicy.maxImageBytes}. */
  LIMITED_SIZE,
  /** Refuses the copy if the account already has an image of that name in the target region. */
  UNIQUE_NAMES,
  /** A copy has no name or description unless the request gives them. */
  NO_INHERITED_TEXTS,
  /**
   * Each request creates a new image, even if the region already has that version, and must
   * identify its source by image id. If the request gives no name, the copy does not become a
   * version of the source's name.
   */
  ALWAYS_NEW_IMAGE,
  /**
   * If the request chooses no encryption key, the copy uses the target region's default key, even
   * if the source uses a service or customer key.
   */
  DEFAULT_KEY;

  /** The options that give the documented behaviour of the ECS API's {@code CopyImage} action. */
  public static final Set<CopyOption> ECS =
      Set.of(LIMITED_SIZE, UNIQUE_NAMES, NO_INHERITED_TEXTS, ALWAYS_NEW_IMAGE);
}
