package io.sealift.client.follow;

import io.sealift.client.site.SiteImageCatalog;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.view.SiteImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects image names by their start, as {@code till-*} or {@code alice/*} do.
 *
 * @param account the owner of shared images; empty for the host's own images
 * @param prefix may be empty
 */
public record ImagePattern(Optional<String> account, String prefix) {
  private static final Pattern SYNTAX =
      Pattern.compile("(?:([\\w.-]+)/)?((?:[A-Za-z0-9][\\w.-]{0,48})?)\\*");

  /** Whether the text is meant as a pattern. No image name has a star. */
  public static boolean isPattern(String text) {
    return text.contains("*");
  }

  /** Reads a pattern. Empty if the text has no star, several stars, or one before its end. */
  public static Optional<ImagePattern> parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    return parts.matches()
        ? Optional.of(new ImagePattern(Optional.ofNullable(parts.group(1)), parts.group(2)))
        : Optional.empty();
  }

  /** Whether the pattern selects an image, given as {@code web} or {@code ACCOUNT/web}. */
  public boolean matches(String image) {
    return ImageName.parse(image)
        .filter(name -> name.account().equals(account) && name.name().startsWith(prefix))
        .isPresent();
  }

  /** Whether one name can match both patterns. */
  public boolean overlaps(ImagePattern other) {
    return account.equals(other.account)
        && (prefix.startsWith(other.prefix) || other.prefix.startsWith(prefix));
  }

  /**
   * Returns the matching names of a site as users write them, the one with the oldest image first.
   */
  public List<String> namesIn(SiteImageCatalog catalog) {
    String owner = account.orElse(catalog.account().value());
    return catalog.images().stream()
        .map(SiteImage::image)
        .filter(image -> image.owner().value().equals(owner))
        .sorted(Comparator.comparing(ImageJson::createdAt))
        .map(image -> account.map(name -> name + "/").orElse("") + image.name())
        .filter(image -> matches(image) && !ImageName.hasVersion(image) && !isPattern(image))
        .distinct()
        .toList();
  }

  /** Returns the matching names that have lost their last offered version, as users write them. */
  public Stream<String> vacantNamesIn(SiteImageCatalog catalog) {
    return catalog.vacantNames().stream()
        .filter(vacant -> vacant.owner().value().equals(account.orElse(catalog.account().value())))
        .map(vacant -> account.map(name -> name + "/").orElse("") + vacant.name())
        .filter(this::matches);
  }
}
