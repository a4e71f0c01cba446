package io.sealift.agent.site;

import io.sealift.agent.site.IndexedViewPage.Entry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostApi.ImageSelector;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SignedVacantName;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A complete, immutable version of a site's view: its images, access keys and encryption keys,
 * indexed for answering hosts.
 */
final class SiteView {

  private final ViewHead head;
  private final Map<Integer, IndexedViewPage> pages;
  private final Map<String, HostAccessKey> accessKeys = new HashMap<>();
  private final List<KeyJson> keys = new ArrayList<>();
  private final List<Entry> images = new ArrayList<>();
  private final Map<SnapshotId, List<Entry>> bySnapshot = new HashMap<>();

  SiteView(ViewHead head, Map<Integer, IndexedViewPage> pages) {
    this.head = head;
    this.pages = Collections.unmodifiableMap(new TreeMap<>(pages));
    for (IndexedViewPage indexedPage : pages.values()) {
      indexedPage.page().accessKeys().forEach(key -> accessKeys.put(key.accessKeyId(), key));
      keys.addAll(indexedPage.page().keys());
      images.addAll(indexedPage.images());
    }
    for (Entry image : images) {
      for (SnapshotId snapshot : image.snapshots()) {
        bySnapshot.computeIfAbsent(snapshot, id -> new ArrayList<>(1)).add(image);
      }
    }
  }

  ViewHead head() {
    return head;
  }

  Map<Integer, IndexedViewPage> pages() {
    return pages;
  }

  Optional<HostAccessKey> accessKey(String id) {
    return Optional.ofNullable(accessKeys.get(id));
  }

  List<KeyJson> keys() {
    return keys;
  }

  List<SignedRevocations> revocations() {
    return pages.values().stream()
        .flatMap(indexedPage -> indexedPage.page().revocations().orElse(List.of()).stream())
        .toList();
  }

  List<SignedImage> imagesNamingHigherVersions() {
    return images.stream()
        .filter(Entry::namesHigherVersion)
        .map(image -> image.text().image())
        .toList();
  }

  /** Returns the entry of an image with this snapshot, if the view has one. */
  Optional<SignedImage> entryOf(SnapshotId snapshot) {
    return bySnapshot.getOrDefault(snapshot, List.of()).stream()
        .findFirst()
        .map(image -> image.text().image());
  }

  List<SignedImage> find(HostAccessKey key, ImageSelector selector) {
    return images.stream()
        .filter(image -> selector.name().map(image.name()::equals).orElse(true))
        .filter(image -> selector.imageId().map(image.ids()::contains).orElse(true))
        .filter(image -> image.isVisibleTo(key))
        .map(image -> image.text().image())
        .toList();
  }

  List<SignedVacantName> findVacantNames(HostAccessKey key, ImageSelector selector) {
    return pages.values().stream()
        .filter(_ -> selector.imageId().isEmpty())
        .flatMap(indexedPage -> indexedPage.page().vacantNames().orElse(List.of()).stream())
        .filter(entry -> selector.name().map(entry.name()::equals).orElse(true))
        .filter(entry ->
            entry.readers().contains(key.account()) && key.covers(entry.owner(), entry.name()))
        .map(entry -> entry.signed())
        .toList();
  }

  /**
   * Returns the snapshot's digest, after checking that the access key may read an image that
   * contains the snapshot.
   */
  DiskDigest requireReadable(HostAccessKey key, SnapshotId snapshot) {
    Refusal refusal = Refusal.of(RefusalReason.NO_SUCH_SNAPSHOT, "", snapshot);
    for (Entry image : bySnapshot.getOrDefault(snapshot, List.of())) {
      if (image.isVisibleTo(key)) {
        if (image.refusal().isEmpty()) {
          return image.digests().get(image.snapshots().indexOf(snapshot));
        }
        refusal = image.refusal().get();
      }
    }
    throw new RefusedException(refusal);
  }
}
