package io.sealift.coordinator.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.Revocations;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.security.signature.Hashes;
import io.sealift.security.ticket.TextSigner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A region's view before it is signed, split into hash buckets (pages) that are sent separately. A
 * page is signed only when it is sent.
 */
final class UnsignedSiteView {
  private static final int ID_DIGITS = 32;

  private record VisibleImage(SiteImage image, List<AccountId> readers) {}

  // One hash bucket of the view. An empty list of revocations is omitted from the JSON, so that the
  // content hash stays the same as in release 0.1.0.
  private record Page(
      List<HostAccessKey> accessKeys,
      List<KeyJson> keys,
      List<VisibleImage> images,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> revocations) {}

  private final String salt;
  private final JournalHistory history;
  private final Optional<Long> maxOfflineSeconds;
  private final Map<Integer, Page> pages = new TreeMap<>();

  /**
   * Starts an empty view.
   *
   * @param salt a secret, shared by all coordinators, for hashing entries into the view's pages.
   *     Without it, an account could fill one page until it is too large to send, and so block all
   *     updates of the view
   */
  UnsignedSiteView(String salt, JournalHistory history, Optional<Long> maxOfflineSeconds) {
    this.salt = salt;
    this.history = history;
    this.maxOfflineSeconds = maxOfflineSeconds;
  }

  void add(HostAccessKey key) {
    pageOf(key.accessKeyId()).accessKeys().add(key);
  }

  void add(KeyJson key) {
    pageOf(key.keyId().value()).keys().add(key);
  }

  void add(SiteImage image, List<AccountId> readers) {
    pageOf(image.image().imageId().value()).images().add(new VisibleImage(image, readers));
  }

  void add(Revocations list) {
    pageOf(list.key()).revocations().add(list.text());
  }

  private Page pageOf(String id) {
    return pages.computeIfAbsent(
        Math.floorMod(Hashes.sha256Hex((salt + id).getBytes(UTF_8)).hashCode(), ViewMessage.PAGES),
        number ->
            new Page(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
  }

  /**
   * Returns the view's index, which lists a content hash for each page of the view. The hashes
   * include the signing key, so that all pages are signed and sent again after a key change.
   */
  ViewHead head(TextSigner signer) {
    String signingKey = signer.verifier().encoded().get(0);
    Map<Integer, String> ids = new TreeMap<>();
    pages.forEach((number, page) -> ids.put(number, idOf(signingKey, page)));
    String signature = signer.sign(SignedJournalPosition.PURPOSE, history.end().text());
    return new ViewHead(
        new SignedJournalPosition(history.end(), signature),
        history.earlier(),
        idOf(ids, maxOfflineSeconds),
        ids,
        maxOfflineSeconds);
  }

  private static String idOf(Object... content) {
    return Hashes.sha256Hex(StrictJson.bytes(content)).substring(0, ID_DIGITS);
  }

  /**
   * Signs the images and revocations in one page of the view, and returns the page for sending.
   * {@code number} is the page's index and {@code id} its content hash, both as listed by {@link
   * #head}.
   */
  ViewPage page(int number, String id, TextSigner signer) {
    Page page = Objects.requireNonNull(pages.get(number));
    List<SignedRevocations> revocations =
        page.revocations().stream()
            .map(text -> new SignedRevocations(text, signer.sign(SignedRevocations.PURPOSE, text)))
            .toList();
    return new ViewPage(
        number,
        id,
        page.accessKeys(),
        page.keys(),
        page.images().stream()
            .map(seen -> new ImageWithReaders(seen.readers(), SignedImage.of(seen.image(), signer)))
            .toList(),
        revocations.isEmpty() ? Optional.empty() : Optional.of(revocations));
  }
}
