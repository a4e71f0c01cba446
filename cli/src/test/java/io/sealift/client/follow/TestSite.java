package io.sealift.client.follow;

import io.sealift.client.ImageNames;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.Hashes;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJsonBuilder;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A region in memory with the image {@code web}. Its disks are qcow2 headers and zeros. */
public final class TestSite implements TemplateReconciler.ImageSource {
  static final RegionId SOUTH = new RegionId("south");
  static final long MIB = 1 << 20;

  private static final AccountId OWNER = new AccountId("acme");
  private static final int QCOW2_MAGIC = 0x514649fb;

  List<SiteImage> images = List.of();
  List<VacantName> vacantNames = List.of();
  TemplateSpec.DiskSize size = new TemplateSpec.DiskSize(64 * MIB, MIB);
  int exports;

  /** A qcow2 file that each export copies. */
  Optional<Path> content = Optional.empty();

  /** Happens in the middle of each download. */
  Event duringExport = () -> {};

  private final Path cache;
  private int rollbacks;
  private int lastOffered;
  private int takenBackUpTo;

  @FunctionalInterface
  interface Event {
    void happen() throws IOException, InterruptedException;
  }

  TestSite(Path cache) {
    this.cache = cache;
  }

  /** An entry for {@code web} that keeps two templates. */
  static ImageFollowConfig entry(String kind, String place, Map<String, String> settings) {
    return new ImageFollowConfig(
        "web",
        SOUTH,
        "web",
        kind,
        place,
        2,
        settings,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a site's catalogue in which each name has one released version. */
  public static SiteImageCatalog catalogOf(List<String> names, int version) {
    var history =
        new VersionWithdrawalHistory(
            new DecisionSequenceNumber(1, version), List.of(), 0, List.of());
    return new SiteImageCatalog(
        SOUTH,
        OWNER,
        names.stream()
            .map(name ->
                with(
                    released(json(version, 1).name(name).createdAt(Instant.EPOCH).build(), true),
                    history))
            .toList(),
        List.of());
  }

  /** A version that is not the latest one is withdrawn. */
  static SiteImage image(int version, boolean isLatest, int disks, Integer... releasedLater) {
    return released(json(version, disks).withdrawn(!isLatest).build(), isLatest, releasedLater);
  }

  static SiteImage image(int version, int disks, String bootMode, String platform) {
    return released(
        json(version, disks)
            .bootMode(Optional.of(bootMode))
            .platform(Optional.of(platform))
            .build(),
        true);
  }

  static SiteImage released(ImageJson image, boolean isLatest, Integer... releasedLater) {
    return new SiteImage(
        image,
        List.of(),
        VersionJson.VersionState.RELEASED,
        isLatest,
        Optional.empty(),
        List.of(releasedLater),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  static SiteImage with(SiteImage siteImage, VersionWithdrawalHistory history) {
    return new SiteImage(
        siteImage.image(),
        siteImage.geometries(),
        siteImage.state(),
        siteImage.latest(),
        siteImage.notice(),
        siteImage.releasedLater(),
        Optional.of(history),
        siteImage.replaces(),
        siteImage.refusal());
  }

  /**
   * Serves these entries as an honest site. A version that is gone since the last call was deleted.
   */
  void offer(SiteImage latest, SiteImage... withdrawn) {
    int version = latest.image().version();
    if (version < lastOffered && !latest.releasedLater().contains(lastOffered)) {
      rollbacks++;
      takenBackUpTo = Math.max(takenBackUpTo, lastOffered);
    }
    lastOffered = version;
    int newest = latest.releasedLater().stream().reduce(version, Math::max);
    var history =
        new VersionWithdrawalHistory(
            new DecisionSequenceNumber(1, 1000L * rollbacks + newest),
            Stream.of(withdrawn).map(siteImage -> siteImage.image().version()).toList(),
            takenBackUpTo,
            latest.releasedLater());
    images = Stream.concat(Stream.of(with(latest, history)), Stream.of(withdrawn)).toList();
    vacantNames = List.of();
  }

  /** Serves no version, because these are withdrawn. */
  void withdraw(Integer... versions) {
    rollbacks++;
    images = List.of();
    vacantNames =
        List.of(
            new VacantName(
                OWNER,
                "web",
                new DecisionSequenceNumber(1, 1000L * rollbacks),
                List.of(versions),
                List.of()));
  }

  /** Returns what the host remembers, in a file beside its cache. */
  RollbackGuard seen(ImageFollowConfig config, boolean acceptsOlder, UserMessages messages) {
    return new RollbackGuard(decisionsFile(), config, acceptsOlder, messages);
  }

  Path decisionsFile() {
    return cache.resolveSibling("decisions.json");
  }

  static ImageJsonBuilder json(int version, int disks) {
    DiskDigest digest = DiskDigest.of(Hashes.newSha256().digest(new byte[version]));
    return ImageJsonBuilder.builder()
        .imageId(new ImageId("m-" + version))
        .region(SOUTH)
        .owner(OWNER)
        .name("web")
        .version(version)
        .keyName(Optional.of("default"))
        .digest(Optional.of(ImageDigest.of(Collections.nCopies(disks, digest))))
        .disks(
            Collections.nCopies(
                disks,
                new ImageJson.ImageDisk(new SnapshotId("s-1"), 1, 1, Optional.empty(), digest)));
  }

  @Override
  public SiteImageCatalog catalog() {
    return new SiteImageCatalog(SOUTH, OWNER, images, vacantNames);
  }

  @Override
  public List<TemplateSpec.DiskSize> sizes(ImageJson image) {
    return Collections.nCopies(image.disks().size(), size);
  }

  @Override
  public List<Path> export(ImageJson image) throws IOException, InterruptedException {
    exports++;
    duringExport.happen();
    List<Path> files = new ArrayList<>();
    for (int number = 0; number < image.disks().size(); number++) {
      Path file = cache.resolve(ImageNames.diskName("web", number) + ".qcow2");
      Files.write(
          file, ByteBuffer.allocate(32).putInt(QCOW2_MAGIC).putLong(24, size.sizeBytes()).array());
      if (content.isPresent()) {
        Files.write(file, Files.readAllBytes(content.get()));
      }
      files.add(withLength(file, size.fileBytes()));
    }
    return files;
  }

  /** Creates or extends a file, without using space. */
  static Path withLength(Path file, long bytes) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(bytes);
    }
    return file;
  }
}
