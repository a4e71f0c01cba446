package io.sealift.agent.site;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.ForwardCompatibleJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the pages into which a site's view is split, with its image entries parsed for fast
 * lookups.
 */
record IndexedViewPage(ViewPage page, List<Entry> images) {

  private static final Logger LOGGER = LoggerFactory.getLogger(IndexedViewPage.class);

  /**
   * One image of the view. It keeps only the fields that access decisions need, because a region
   * may have 50,000 images.
   */
  record Entry(
      ImageWithReaders text,
      AccountId owner,
      String name,
      List<ImageId> ids,
      List<SnapshotId> snapshots,
      List<DiskDigest> digests,
      Optional<Refusal> refusal,
      boolean namesHigherVersion) {

    boolean isVisibleTo(HostAccessKey key) {
      return text.readers().contains(key.account()) && key.covers(owner, name);
    }
  }

  /**
   * Indexes a page. Skips an image that cannot be parsed, so that the page's revocations still take
   * effect.
   */
  static IndexedViewPage of(ViewPage page) {
    List<Entry> entries = new ArrayList<>();
    for (ImageWithReaders rawImage : page.images()) {
      try {
        entries.add(parseEntry(rawImage));
      } catch (IOException e) {
        LOGGER
            .atWarn()
            .addKeyValue("reason", JsonErrorMessages.explain(e))
            .log("image in the view skipped");
      }
    }
    return new IndexedViewPage(page, List.copyOf(entries));
  }

  private static Entry parseEntry(ImageWithReaders rawImage) throws IOException {
    String json = rawImage.image().text();
    SiteImage siteImage =
        ForwardCompatibleJson.read(json.getBytes(StandardCharsets.UTF_8), SiteImage.class);
    ImageJson image = siteImage.image();
    return new Entry(
        rawImage,
        image.owner(),
        image.name(),
        ids(image.imageId(), siteImage.replaces()),
        image.disks().stream().map(ImageJson.ImageDisk::snapshotId).toList(),
        image.disks().stream().map(ImageJson.ImageDisk::digest).toList(),
        siteImage.refusal(),
        siteImage.highestNumber() > image.version());
  }

  private static List<ImageId> ids(ImageId imageId, List<ImageId> replaced) {
    return Stream.concat(Stream.of(imageId), replaced.stream()).toList();
  }
}
