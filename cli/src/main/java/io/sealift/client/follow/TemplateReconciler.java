package io.sealift.client.follow;

import io.sealift.client.follow.VmTemplatePlatform.Template;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.volume.NonDiskMedium;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.VersionJson.VersionState;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One reconciliation pass: updates a platform's template to the region's latest version. The next
 * pass can resume after any step, and the template name moves only to a complete template. Not
 * thread-safe.
 */
public final class TemplateReconciler {
  private final ImageFollowConfig config;
  private final VmTemplatePlatform platform;
  private final TemplateDiskCache cache;
  private final UserMessages messages;
  private Optional<Integer> version;
  private boolean removalFailed;

  /** The error message if removing an incompletely imported template has failed. */
  private Optional<String> cleanupError = Optional.empty();

  private boolean isPilot;

  /** The ids of the templates that this pass could not remove, and will not try again. */
  private final Set<String> retainedIds = new HashSet<>();

  /** Supplies the versions and disks of the followed image from its region. */
  public interface ImageSource {
    /** Returns the region's versions of the followed image. */
    SiteImageCatalog catalog() throws IOException, InterruptedException;

    /** Returns the sizes of an image's disks, in their order. Reads no block. */
    List<TemplateSpec.DiskSize> sizes(ImageJson image)
        throws IOException, InterruptedException, CommandFailure;

    /** Writes an image's disks into the cache, and returns them in their order. */
    List<Path> export(ImageJson image) throws IOException, InterruptedException, CommandFailure;
  }

  /**
   * Prepares one update of the platform's template, without running it.
   *
   * @param version the version of the platform's current template after the previous update
   * @param messages gets a line for each change
   */
  public TemplateReconciler(
      TemplateDiskCache cache,
      VmTemplatePlatform platform,
      Optional<Integer> version,
      UserMessages messages) {
    this.config = cache.config();
    this.cache = cache;
    this.platform = platform;
    this.version = version;
    this.messages = messages;
  }

  /**
   * Returns the image version of the platform's current template, as last seen. It can also be
   * called after {@link #run} has thrown.
   */
  public Optional<Integer> version() {
    return version;
  }

  /** Whether the platform refused to remove a template. Callers should back off before retrying. */
  public boolean removalFailed() {
    return removalFailed;
  }

  /**
   * Adds the latest version's template if needed, makes it current, and prunes old ones. A
   * withdrawn or deleted version loses the template name even if no other version can take it.
   *
   * @throws OutdatedVersionException if the site reports an outdated latest version, or an older
   *     version without a signed rollback
   * @throws InsufficientSpaceException if the cache or the platform lacks the space
   */
  public void run(ImageSource source, RollbackGuard rollbackGuard)
      throws IOException, InterruptedException, CommandFailure {
    List<Template> templates = completeTemplates();
    SiteImageCatalog catalog = source.catalog();
    if (removeEnded(catalog, templates, rollbackGuard)) {
      return;
    }
    SiteImage latest = catalog.find(config.image());
    VersionWithdrawalHistory history =
        latest
            .history()
            .orElseThrow(() ->
                new IOException("%s is no name of a released version".formatted(config.image())));
    if (!rollbackGuard.admit(latest, history, templates)) {
      // The region's latest version is older than the host's, perhaps because the region lost its
      // disk. Keep the host's template.
      cache.prune(SnapshotGeometry.MAX_DISKS);
      return;
    }
    latest.notice().ifPresent(messages);
    isPilot = latest.state() == VersionState.READY;
    int latestVersion = latest.image().version();
    try {
      config.requireTrusted(catalog.account(), latest.image());
      install(latest.image(), history, templates, source, rollbackGuard);
    } catch (IOException | CommandFailure e) {
      // A restored journal may have forgotten the release of a template from before the restore.
      Predicate<TemplateOwnershipTag> hasEnded =
          tag ->
              tag.sequenceNumber().journal() == history.stamp().journal()
                  && (history.withdrawn().contains(tag.version())
                      || (tag.version() > latestVersion && history.hasTakenBack(tag.version())));
      if (templates.stream()
          .anyMatch(template -> template.isCurrent() && hasEnded.test(template.tag()))) {
        try {
          cache.prune(0);
          stopOffering(completeTemplates(), hasEnded, history.withdrawn());
        } catch (IOException | CommandFailure removalFailure) {
          messages.warn(String.valueOf(removalFailure.getMessage()));
        }
      }
      throw e;
    }
  }

  /**
   * Removes the templates and the cached disks of withdrawn and deleted versions, if the head
   * office has signed that the region offers no other. Returns whether that leaves nothing to
   * offer.
   *
   * @param templates the result of {@link #completeTemplates}
   */
  public boolean removeEnded(
      SiteImageCatalog catalog, List<Template> templates, RollbackGuard rollbackGuard)
      throws IOException, InterruptedException {
    Optional<VacantName> found = catalog.findVacant(config.image());
    if (found.isEmpty() || !rollbackGuard.admit(found.get(), templates)) {
      return false;
    }
    VacantName vacant = found.get();
    Optional<Integer> kept = version.filter(current -> !vacant.hasEnded(current));
    // The cache may hold a later version than the current template, if its import has failed.
    if (Stream.concat(vacant.withdrawn().stream(), vacant.deleted().stream())
        .anyMatch(number -> number > kept.orElse(0))) {
      cache.prune(0);
    }
    stopOffering(templates, tag -> vacant.hasEnded(tag.version()), vacant.withdrawn());
    return version.isEmpty();
  }

  private void stopOffering(
      List<Template> templates, Predicate<TemplateOwnershipTag> hasEnded, List<Integer> withdrawn)
      throws IOException, InterruptedException {
    for (Template template : templates) {
      if (hasEnded.test(template.tag())) {
        if (template.isCurrent()) {
          platform.removeName(template);
          version = version.filter(current -> current != template.tag().version());
        }
        remove(template, withdrawn.contains(template.tag().version()) ? "withdrawn" : "deleted");
      }
    }
  }

  private void install(
      ImageJson image,
      VersionWithdrawalHistory history,
      List<Template> existing,
      ImageSource source,
      RollbackGuard rollbackGuard)
      throws IOException, InterruptedException, CommandFailure {
    List<Template> templates = existing;
    TemplateOwnershipTag tag =
        config.ownershipTag(image.version(), image.build().orElseThrow(), history.stamp());
    tag.requireReadable();
    if (templates.stream().map(Template::tag).noneMatch(tag::isSameAs)) {
      List<Template> nonCurrent =
          templates.stream().filter(template -> !template.isCurrent()).toList();
      templates =
          add(tag, image, source, () -> removeObsolete(nonCurrent, tag.version(), history, false));
    } else if (version.filter(current -> current > tag.version()).isPresent()) {
      // A rollback to a kept template downloads nothing, so the cache holds the withdrawn version.
      cache.prune(0);
    }
    cache.prune(image.disks().size());
    Template target =
        templates.stream()
            .filter(template -> template.tag().isSameAs(tag))
            .max(Comparator.comparing(Template::isCurrent))
            .orElseThrow(
                () -> new IOException("%s lacks the new template".formatted(config.destination())));
    List<Template> others = templates.stream().filter(Predicate.not(target::equals)).toList();
    List<Template> previouslyCurrent = others.stream().filter(Template::isCurrent).toList();
    if (!target.isCurrent() || !previouslyCurrent.isEmpty()) {
      platform.makeCurrent(target, previouslyCurrent);
    }
    version = Optional.of(tag.version());
    rollbackGuard.recordCurrentVersion(tag.version());
    removeObsolete(others, tag.version(), history, true);
  }

  /**
   * Removes incomplete templates that an interrupted run left behind, and returns the complete
   * templates.
   *
   * @throws CommandFailure with {@code REFUSED} if a foreign template uses the configured template
   *     name
   */
  public List<Template> completeTemplates()
      throws IOException, InterruptedException, CommandFailure {
    List<Template> complete = new ArrayList<>();
    for (Template template : platform.list()) {
      if (template.isComplete()) {
        complete.add(template);
      } else {
        remove(template, "unfinished");
      }
    }
    version =
        complete.stream()
            .filter(Template::isCurrent)
            .map(template -> template.tag().version())
            .findFirst();
    return complete;
  }

  /** Frees space before an import by removing the templates that are already obsolete. */
  private interface TemplatePruner {
    void run() throws InterruptedException;
  }

  /** Whether the pass has tried a version that is not released yet. */
  public boolean hasTriedPilotVersion() {
    return isPilot;
  }

  private List<Template> add(
      TemplateOwnershipTag tag, ImageJson image, ImageSource source, TemplatePruner pruner)
      throws IOException, InterruptedException, CommandFailure {
    if (image.disks().size() > 1 && !platform.supportsMultipleDisks()) {
      throw new UnfitImageException(
          "%s has %d disks, but %s takes one; use --into dir:PATH, or --run with your own program"
              .formatted(tag.source(), image.disks().size(), config.kind()));
    }
    if (cleanupError.isPresent()) {
      // Stop while an incomplete template cannot be removed, or each pass could leak another one.
      throw new IOException(cleanupError.get());
    }
    TemplateSpec template = new TemplateSpec(tag, image.build().orElseThrow(), source.sizes(image));
    try (LockedDiskWriter diskWriter = new LockedDiskWriter(template, () -> source.export(image))) {
      try {
        diskWriter.requireSpace();
      } catch (InsufficientSpaceException e) {
        // Space is short, so delete old templates now. Normally they are deleted after the import,
        // so that a failed import changes nothing.
        pruner.run();
        diskWriter.requireSpace();
      }
      platform.add(template, diskWriter);
    } catch (IOException | CommandFailure e) {
      // Clean up immediately: the failed import may have filled storage that running VMs need.
      try {
        cache.cleanUpAfterFailure();
        var _ = completeTemplates();
      } catch (IOException | CommandFailure cleanupFailure) {
        e.addSuppressed(cleanupFailure);
      }
      throw e;
    }
    return completeTemplates();
  }

  /**
   * Downloads a template's disks while holding a per-user lock. The lock covers both the free-space
   * check and the writes, so that concurrent {@code image follow} runs cannot claim the same space.
   */
  private final class LockedDiskWriter implements VmTemplatePlatform.DiskFiles, AutoCloseable {
    private final TemplateSpec template;
    private final VmTemplatePlatform.DiskFiles export;
    private Optional<FileChannel> writeLock = Optional.empty();

    LockedDiskWriter(TemplateSpec template, VmTemplatePlatform.DiskFiles export) {
      this.template = template;
      this.export = export;
    }

    void requireSpace() throws IOException, InterruptedException, CommandFailure {
      var _ = requireSpaceOnPlatform();
      cache.ensureSpace(template, platform.scratchBytes(template), platform.readsSparseFiles());
    }

    /**
     * Throws if the platform lacks the space for the template. Returns whether the check was
     * possible: false if the platform reports no free space figure.
     */
    private boolean requireSpaceOnPlatform()
        throws IOException, InterruptedException, CommandFailure {
      Optional<SpaceCheck> spaceCheck = platform.spaceCheck(template);
      if (spaceCheck.isPresent()) {
        spaceCheck.get().require(config, template.tag());
      }
      return spaceCheck.isPresent();
    }

    @Override
    public List<Path> write() throws IOException, InterruptedException, CommandFailure {
      writeLock = Optional.of(cache.acquireWriteLock(messages));
      cache.ensureSpace(template, platform.scratchBytes(template), platform.readsSparseFiles());
      List<Path> disks = export.write();
      if (!platform.acceptsNonDiskImages()) {
        requireHardDisk(disks.get(0));
      }
      // Check the space again: time has passed, and the cache may share the platform's disk.
      if (!requireSpaceOnPlatform() && platform.scratchBytes(template) == 0) {
        close();
      }
      messages.accept("giving %s to %s".formatted(template.tag().source(), config.destination()));
      return disks;
    }

    private void requireHardDisk(Path qcow2) throws IOException {
      Optional<NonDiskMedium> medium =
          new CachedDisk(qcow2, template.disks().get(0).sizeBytes()).nonDiskMedium();
      if (medium.isPresent()) {
        throw new UnfitImageException(
            "%s is %s and no hard disk, so it makes no template; use --into dir:PATH"
                .formatted(template.tag().source(), medium.get().description()));
      }
    }

    @Override
    public void close() throws IOException {
      if (writeLock.isPresent()) {
        writeLock.get().close();
      }
    }
  }

  /**
   * Removes templates that are replaced, withdrawn, or beyond the number to keep.
   *
   * @param others the candidates for removal
   * @param hasLatest whether the wanted template of version {@code latest} exists. Only then are
   *     other templates of that same version removed
   */
  private void removeObsolete(
      List<Template> others, int latest, VersionWithdrawalHistory history, boolean hasLatest)
      throws InterruptedException {
    int keptCount = 1;
    Comparator<Template> byVersion = Comparator.comparingInt(template -> template.tag().version());
    for (Template template : others.stream().sorted(byVersion.reversed()).toList()) {
      int templateVersion = template.tag().version();
      if (templateVersion == latest) {
        if (hasLatest) {
          remove(template, "replaced");
        }
      } else if (template.tag().isMislabelled()) {
        remove(template, "mislabelled");
      } else if (history.withdrawn().contains(templateVersion)) {
        remove(template, "withdrawn");
      } else if (templateVersion > latest && history.hasTakenBack(templateVersion)) {
        remove(template, "deleted or skipped");
      } else if (++keptCount > config.keep()) {
        remove(template, "old");
      }
    }
  }

  /**
   * Removes a template unless it is in use. A failure is only a warning, because a later pass
   * retries.
   */
  private void remove(Template template, String status) throws InterruptedException {
    if (retainedIds.contains(template.id())) {
      return;
    }
    String description = "the %s template %s".formatted(status, template.tag().numberedName());
    try {
      Optional<String> reason =
          template.isComplete() ? platform.reasonToKeep(template) : Optional.empty();
      if (reason.isPresent()) {
        retainedIds.add(template.id());
        messages.accept("kept %s: %s".formatted(description, reason.get()));
      } else {
        platform.remove(template);
        messages.accept("removed " + description);
      }
    } catch (IOException e) {
      retainedIds.add(template.id());
      removalFailed = true;
      String line = "kept %s: %s".formatted(description, e.getMessage());
      if (e instanceof TemplateInUseException) {
        messages.accept(line);
      } else {
        messages.warn(line);
      }
      if (!template.isComplete()) {
        cleanupError = Optional.of("cannot remove %s: %s".formatted(description, e.getMessage()));
      }
    }
  }
}
