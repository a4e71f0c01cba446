package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.index.ImageIndex;
import java.util.Comparator;
import java.util.Locale;

/** The order of images in a list. Equal images are sorted by id. */
public enum ImageOrder {
  @JsonProperty("newest")
  NEWEST,
  @JsonProperty("oldest")
  OLDEST,
  /** Sorts by name, ignoring case. */
  @JsonProperty("name")
  NAME,
  /** The reverse of {@code name}. */
  @JsonProperty("nameDescending")
  NAME_DESCENDING,
  /** Images that wait or are being created are first. */
  @JsonProperty("status")
  STATUS;

  Comparator<Image> comparator() {
    return switch (this) {
      case NEWEST -> ImageIndex.NEWEST_FIRST;
      case OLDEST -> Comparator.comparing(Image::createdAt).thenComparing(Image::imageId);
      case NAME -> byName();
      case NAME_DESCENDING -> byName().reversed();
      case STATUS -> Comparator.comparing(Image::status).thenComparing(NEWEST.comparator());
    };
  }

  private static Comparator<Image> byName() {
    return Comparator.<Image, String>comparing(
            image -> image.attributes().name().toLowerCase(Locale.ROOT))
        .thenComparing(Image::imageId);
  }
}
