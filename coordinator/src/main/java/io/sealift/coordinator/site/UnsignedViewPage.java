package io.sealift.coordinator.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.model.AccountId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SignedVacantName;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.TextSigner;
import java.util.List;
import java.util.Optional;

/**
 * One hash bucket of a region's view. It is signed only when it is sent. An empty list of
 * revocations or vacant names is omitted from the JSON, so that the content hash stays the same as
 * in release 0.1.0.
 */
record UnsignedViewPage(
    List<HostAccessKey> accessKeys,
    List<KeyJson> keys,
    List<VisibleImage> images,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> revocations,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<VisibleVacantName> vacantNames) {
  static final UnsignedViewPage EMPTY =
      new UnsignedViewPage(List.of(), List.of(), List.of(), List.of(), List.of());
  private static final int ID_DIGITS = 32;

  /** An image as these accounts see it. */
  record VisibleImage(SiteImage image, List<AccountId> readers) {}

  /** A name without an offered version, as these accounts see it. */
  record VisibleVacantName(VacantName name, List<AccountId> readers) {}

  /** Returns the content hash of a page, or of a whole view. */
  static String idOf(Object... content) {
    return Hashes.sha256Hex(StrictJson.bytes(content)).substring(0, ID_DIGITS);
  }

  UnsignedViewPage withEntries(
      List<VisibleImage> newImages, List<VisibleVacantName> newVacantNames) {
    return new UnsignedViewPage(accessKeys, keys, newImages, revocations, newVacantNames);
  }

  /**
   * Signs the entries and revocations. {@code id} is the content hash that the view's head lists.
   */
  ViewPage sign(int number, String id, TextSigner signer) {
    List<SignedRevocations> signedRevocations =
        revocations.stream().map(text -> SignedRevocations.of(text, signer)).toList();
    List<ViewMessage.VacantNameWithReaders> signedNames =
        vacantNames.stream()
            .map(entry ->
                new ViewMessage.VacantNameWithReaders(
                    entry.name().owner(),
                    entry.name().name(),
                    entry.readers(),
                    SignedVacantName.of(entry.name(), signer)))
            .toList();
    return new ViewPage(
        number,
        id,
        accessKeys,
        keys,
        images.stream()
            .map(visibleImage ->
                new ImageWithReaders(
                    visibleImage.readers(), SignedImage.of(visibleImage.image(), signer)))
            .toList(),
        signedRevocations.isEmpty() ? Optional.empty() : Optional.of(signedRevocations),
        signedNames.isEmpty() ? Optional.empty() : Optional.of(signedNames));
  }
}
