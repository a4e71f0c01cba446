package io.sealift.agent.site;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.Reason;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.JsonProblem;
import io.sealift.protocol.message.PeerJson;
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.view.HostKey;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.ViewMessage.SharedText;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A page of a view, with its images parsed once. */
record IndexedPage(ViewPage page, List<Entry> images) {

  private static final Logger LOGGER = LoggerFactory.getLogger(IndexedPage.class);

  /** One image of the view. It keeps only the fields that access decisions need, because a region may have 50,000 images. */
  record Entry(
      SharedText text,
      AccountId owner,
      String name,
      List<ImageId> ids,
      List<SnapshotId> snapshots,
      List<DiskDigest> digests,
      Optional<Refusal> refusal,
      boolean namesHigherVersion) {

    boolean isVisibleTo(HostKey key) {
      return text.readers().contains(key.account()) && key.covers(owner, name);
    }
  }

  /** Indexes a page. Skips an image that cannot be parsed, so that the page's revocations still take effect. */
  static IndexedPage of(ViewPage page) {
    List<Entry> entries = new ArrayList<>();
    for (SharedText text : page.images()) {
      try {
        entries.add(entry(text));
      } catch (IOException e) {
        LOGGER
            .atWarn()
            .addKeyValue("reason", JsonProblem.explain(e))
            .log("image in the view skipped");
      }
    }
    return new IndexedPage(page, List.copyOf(entries));
  }

  /** Parses one image. An image that needs a newer release stays in the index, so that it does not look deleted. */
  private static Entry entry(SharedText text) throws IOException {
    String json = text.image().text();
    try {
      SiteImage site = PeerJson.read(json.getBytes(StandardCharsets.UTF_8), SiteImage.class);
      ImageJson image = site.image();
      return new Entry(
          text,
          image.owner(),
          image.name(),
          ids(image.imageId(), site.replaces()),
          image.disks().stream().map(ImageJson.ImageDisk::snapshotId).toList(),
          image.disks().stream().map(ImageJson.ImageDisk::digest).toList(),
          site.refusal(),
          site.highestNumber() > image.version());
    } catch (NewerReleaseException e) {
      AnyEntry site = StrictJson.readLenient(json, AnyEntry.class);
      AnyImage image = site.image();
      String reason = "for this image, the site's agent " + e.getMessage();
      return new Entry(
          text,
          image.owner(),
          image.name(),
          ids(image.imageId(), site.replaces()),
          image.disks().stream().map(AnyDisk::snapshotId).toList(),
          List.of(),
          Optional.of(Refusal.of(Reason.UNAVAILABLE, "", reason)),
          true);
    }
  }

  private static List<ImageId> ids(ImageId own, List<ImageId> replaced) {
    return Stream.concat(Stream.of(own), replaced.stream()).toList();
  }

  /** The part that the entries of all releases have. */
  private record AnyEntry(AnyImage image, List<ImageId> replaces) {}

  private record AnyImage(ImageId imageId, AccountId owner, String name, List<AnyDisk> disks) {}

  private record AnyDisk(SnapshotId snapshotId) {}
}
