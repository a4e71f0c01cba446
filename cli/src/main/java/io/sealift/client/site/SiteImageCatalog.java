package io.sealift.client.site;

import io.sealift.client.ApiJson;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.UpgradeNeededException;
import io.sealift.client.site.KnownSitesCache.SavedSite;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.model.release.NewerFormatDetector;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SignedVacantName;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.security.signature.TextVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Images of one site, as a coordinator has signed them. Image names are resolved only from signed
 * fields, because the agent that sends the list is untrusted.
 *
 * @param account the account of this host's access key
 * @param images the newest first
 * @param vacantNames the names that have lost their last offered version
 */
public record SiteImageCatalog(
    RegionId region, AccountId account, List<SiteImage> images, List<VacantName> vacantNames) {
  private static final Pattern FULL_ID = Pattern.compile(ImageId.PREFIX + "[a-z0-9]{20}");
  private static final Pattern PARTIAL_ID = Pattern.compile(ImageId.PREFIX + "[a-z0-9]{8,19}");

  /**
   * Verifies the coordinator's signature on each entry in an agent's response. One invalid entry
   * fails the whole response.
   */
  public static SiteImageCatalog verify(
      SavedSite site, AccountId account, HostApi.SiteImages response) throws IOException {
    TextVerifier verifier = TextVerifier.of(site.signingKeys());
    List<SiteImage> images = new ArrayList<>();
    for (SignedImage signed : response.images()) {
      if (!signed.isSignedBy(verifier)) {
        throw new ForgedImageException(site.region());
      }
      SiteImage siteImage = decode(signed.text(), SiteImage.class, site.region());
      if (!siteImage.image().region().equals(site.region())) {
        throw new ForgedImageException(site.region());
      }
      images.add(siteImage);
    }
    images.sort(
        Comparator.comparing((SiteImage siteImage) -> siteImage.image().createdAt()).reversed());
    List<VacantName> vacantNames = new ArrayList<>();
    for (SignedVacantName signed : response.vacantNames().orElse(List.of())) {
      if (!signed.isSignedBy(verifier)) {
        throw new ForgedImageException(site.region());
      }
      vacantNames.add(decode(signed.text(), VacantName.class, site.region()));
    }
    return new SiteImageCatalog(site.region(), account, images, vacantNames);
  }

  /**
   * Decodes a signed entry. An unreadable one fails the whole list, because skipping it could make
   * an older version look like the latest.
   */
  private static <T> T decode(String text, Class<T> type, RegionId region) throws IOException {
    try {
      return ApiJson.decode(text.getBytes(StandardCharsets.UTF_8), type);
    } catch (NewerReleaseException e) {
      throw UpgradeNeededException.toRead("an image in region " + region, e);
    }
  }

  /**
   * Returns the filter with which to request images from an agent, so that {@link #find} can
   * resolve {@code text}. It selects by id for a full id, by name for a name such as {@code web:7},
   * and all images for an id prefix.
   */
  static HostApi.ImageSelector selectorFor(String text) {
    if (FULL_ID.matcher(text).matches()) {
      return new HostApi.ImageSelector(Optional.empty(), Optional.of(new ImageId(text)));
    }
    Optional<String> name = ImageName.parse(text).map(ImageName::name);
    return new HostApi.ImageSelector(
        PARTIAL_ID.matcher(text).matches() ? Optional.empty() : name, Optional.empty());
  }

  /**
   * Finds an image by name, id or id prefix.
   *
   * @throws RestFailure with status 404 unless exactly one image matches
   */
  public SiteImage find(String text) throws RestFailure {
    // Never treat a full image id as a name, or a deleted image's id could match another image that
    // is named like it.
    Optional<SiteImage> byName =
        FULL_ID.matcher(text).matches()
            ? Optional.empty()
            : ImageName.parse(text).flatMap(this::findByName);
    boolean mayBeId = FULL_ID.matcher(text).matches() || PARTIAL_ID.matcher(text).matches();
    List<SiteImage> matches =
        Stream.concat(
                byName.stream(),
                images.stream()
                    .filter(siteImage ->
                        mayBeId && siteImage.image().imageId().value().startsWith(text)))
            .toList();
    if (matches.size() > 1) {
      throw RestFailure.of(
          Refusal.of(RefusalReason.NOT_FOUND, "", "\"%s\" means several images".formatted(text)));
    }
    return matches.stream().findFirst().orElseThrow(() -> notFound(text));
  }

  /** Returns the decisions about a name such as {@code web}, unless the region offers a version. */
  public Optional<VacantName> findVacant(String text) {
    return ImageName.parse(text)
        .filter(name -> meansLatest(name) && findByName(name).isEmpty())
        .flatMap(name ->
            vacantNames.stream()
                .filter(vacant -> vacant.name().equals(name.name()))
                .filter(
                    vacant -> vacant.owner().value().equals(name.account().orElse(account.value())))
                .max(Comparator.comparing(VacantName::stamp)));
  }

  private Stream<SiteImage> versionsOf(ImageName name) {
    String owner = name.account().orElse(account.value());
    return images.stream()
        .filter(siteImage -> siteImage.image().owner().value().equals(owner))
        // A name without "ACCOUNT/" means the caller's own image. The cached account id may be
        // wrong, so also require keyName, a field that only an image's owner receives.
        .filter(siteImage -> name.account().isPresent() || siteImage.image().keyName().isPresent())
        .filter(siteImage -> siteImage.image().name().equals(name.name()));
  }

  private Optional<SiteImage> findByName(ImageName name) {
    return versionsOf(name)
        .filter(siteImage -> matchesVersion(name, siteImage))
        .max(
            Comparator.comparing(
                    (SiteImage siteImage) -> siteImage.state() != VersionJson.VersionState.UNSIGNED)
                .thenComparingInt(siteImage -> siteImage.image().version()));
  }

  private static boolean matchesVersion(ImageName name, SiteImage siteImage) {
    if (name.digest().isPresent()) {
      return siteImage.image().digest().map(ImageDigest::value).equals(name.digest());
    }
    return meansLatest(name)
        ? siteImage.latest()
        : name.version().orElseThrow().matches("0*" + siteImage.image().version());
  }

  private static boolean meansLatest(ImageName name) {
    return name.digest().isEmpty() && name.version().orElse("latest").equals("latest");
  }

  /**
   * Wraps a site's image in the same lookup result that a coordinator returns, omitting copies in
   * other regions.
   *
   * @param text the name or id that was looked up
   */
  static ImageFound toLookupResult(String text, SiteImage siteImage) {
    ImageJson image = siteImage.image();
    Optional<String> notice = Optional.empty();
    if (image.withdrawn()) {
      notice = Optional.of(ImageNames.version(image) + " is withdrawn");
    } else if (!text.equals(image.imageId().value())
        && ImageName.parse(text).filter(SiteImageCatalog::meansLatest).isPresent()) {
      notice = siteImage.notice();
    }
    return new ImageFound(image, List.of(image), notice);
  }

  /**
   * Finds the image with this id. If the id belongs to a failed or lost copy, which a linked disk
   * may still name, finds the image that has replaced it.
   */
  SiteImage find(ImageId id) throws RestFailure {
    return images.stream()
        .filter(siteImage -> siteImage.hasId(id))
        .findFirst()
        .orElseThrow(() -> notFound(id.value()));
  }

  private RestFailure notFound(String text) {
    Optional<NewerReleaseException> newerRelease =
        ImageName.parse(text)
            .flatMap(ImageName::digest)
            .flatMap(digest -> NewerFormatDetector.detect(digest, ImageDigest.PREFIX));
    if (newerRelease.isPresent()) {
      return RestFailure.of(
          Refusal.of(RefusalReason.INVALID, "", "this digest " + newerRelease.get().getMessage()));
    }
    if (hasOnlyUnreleasedVersions(text)) {
      return RestFailure.of(
          Refusal.of(
              RefusalReason.NOT_FOUND,
              "",
              "region %s has no released version of \"%s\"".formatted(region, text)));
    }

    return RestFailure.of(
        Refusal.of(
                RefusalReason.NOT_FOUND,
                "",
                ("region %s has no image \"%s\" that this access key may read. Check the name, and"
                        + " that the image was copied to this region")
                    .formatted(region, text))
            .with(Remedy.of("to see where it is", "image list")));
  }

  private boolean hasOnlyUnreleasedVersions(String text) {
    return ImageName.parse(text)
        .filter(SiteImageCatalog::meansLatest)
        .filter(name -> versionsOf(name).findAny().isPresent())
        .isPresent();
  }
}
