package io.sealift.client.follow;

import io.sealift.client.RestFailure;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.message.TextSanitizer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Connects the passes of one run of {@code image follow} to the real site, platform and head
 * office. Not thread-safe.
 */
public final class FollowSession implements PatternPass.Effects {
  private final CachedSiteCatalog catalog;
  private final HostCommandRunner runner;
  private final FollowPaths paths;
  private final ImageFollowUpdater.Host host;
  private final Supplier<ProgressDisplay> displayFactory;
  private final UserMessages messages;
  private long receivedBytes;

  /**
   * Prepares the session, and sends nothing yet.
   *
   * @param displayFactory creates a progress display for each disk
   */
  public FollowSession(
      CachedSiteCatalog catalog,
      HostCommandRunner runner,
      FollowPaths paths,
      ImageFollowUpdater.Host host,
      Supplier<ProgressDisplay> displayFactory,
      UserMessages messages) {
    this.catalog = catalog;
    this.runner = runner;
    this.paths = paths;
    this.host = host;
    this.displayFactory = displayFactory;
    this.messages = messages;
  }

  /** Returns the bytes of all downloads so far. */
  public long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public SiteImageCatalog catalog() throws IOException, InterruptedException {
    catalog.expire();
    return catalog.get();
  }

  @Override
  public HostReport update(ImageFollowConfig entry)
      throws IOException, InterruptedException, CommandFailure {
    return update(entry, false);
  }

  /**
   * Runs the pass of one name under its lock.
   *
   * @param acceptsOlder whether to take the site's latest version even if it looks outdated
   */
  @SuppressWarnings("try") // The lock only has to be held.
  public HostReport update(ImageFollowConfig entry, boolean acceptsOlder)
      throws IOException, InterruptedException, CommandFailure {
    TemplateDiskCache cache = TemplateDiskCache.create(paths.workDirectory(entry), entry);
    VmTemplatePlatform platform = platform(entry);
    var downloader =
        new FollowedImageDownloader(
            cache, catalog, platform.readsSparseFiles(), displayFactory, messages);
    try (FileChannel unusedLock = cache.lock()) {
      var guard = new RollbackGuard(paths.rollbackStateFile(entry), entry, acceptsOlder, messages);
      return new ImageFollowUpdater(cache, platform, downloader, guard, host, messages).run();
    } finally {
      receivedBytes += downloader.receivedBytes();
    }
  }

  /**
   * Runs the pass of a pattern under its lock, and saves its result for {@code doctor} and the list
   * of entries.
   *
   * @param otherEntries the entries of this host's other timers
   */
  @SuppressWarnings("try") // The lock only has to be held.
  public PatternPass.Result updateAll(
      ImageFollowConfig pattern, List<ImageFollowConfig> otherEntries)
      throws IOException, InterruptedException, CommandFailure {
    TemplateDiskCache cache = TemplateDiskCache.create(runner.directory(), pattern);
    try (FileChannel unusedLock = cache.lock()) {
      // Taken before the pass, so that the watcher notices a release during it.
      Optional<String> token = changeToken(pattern);
      try {
        if (host.mustCheckPlatform(LastFollowResult.read(cache.directory()))) {
          // Also without a match, so that a wrong login shows now, and not with the first name.
          VmTemplatePlatform platform =
              pattern.forImage("sealift-check").orElseThrow().platform(runner, messages);
          platform.check();
          var unusedTemplates = platform.list();
        }
        PatternPass.Result result =
            new PatternPass(pattern, otherEntries, paths, host, this, messages).run();
        saveResult(pattern, token, result.failure(), host.byTimer());
        return result;
      } catch (IOException | CommandFailure e) {
        saveResult(pattern, Optional.empty(), Optional.of(e), false);
        throw e;
      }
    }
  }

  private Optional<String> changeToken(ImageFollowConfig pattern) throws InterruptedException {
    try {
      return ImageFollowUpdater.changeToken(catalog.get(), pattern.image());
    } catch (IOException e) {
      return Optional.empty(); // The pass gets the same failure, and reports it.
    }
  }

  private void saveResult(
      ImageFollowConfig pattern,
      Optional<String> token,
      Optional<? extends Exception> failure,
      boolean byTimer) {
    HostReport report =
        host.report(
            pattern,
            Optional.empty(),
            failure.map(FailureClassifier::message).map(TextSanitizer::of));
    LastFollowResult.after(Optional.empty(), report, host.clock().instant(), token, false, byTimer)
        .save(runner.directory(), messages);
  }

  private VmTemplatePlatform platform(ImageFollowConfig entry) throws CommandFailure {
    return entry.platform(runner.in(paths.workDirectory(entry)), messages);
  }

  @Override
  public boolean hasTemplates(ImageFollowConfig entry)
      throws IOException, InterruptedException, CommandFailure {
    var _ = TemplateDiskCache.create(paths.workDirectory(entry), entry);
    return !platform(entry).list().isEmpty();
  }

  @Override
  @SuppressWarnings("try") // The lock only has to be held.
  public void cleanUp(ImageFollowConfig entry)
      throws IOException, InterruptedException, CommandFailure {
    TemplateDiskCache cache = TemplateDiskCache.create(paths.workDirectory(entry), entry);
    try (FileChannel unusedLock = cache.lock()) {
      var reconciler = new TemplateReconciler(cache, platform(entry), Optional.empty(), messages);
      var guard = new RollbackGuard(paths.rollbackStateFile(entry), entry, false, messages);
      var _ = reconciler.removeEnded(catalog.get(), reconciler.completeTemplates(), guard);
    }
  }

  @Override
  public void report(HostReport report) throws IOException, InterruptedException {
    SiteRequestRouter sites = catalog.sites();
    var _ = sites.callHeadOffice(() -> FollowedImageDownloader.send(sites.client(), report));
  }

  @Override
  public void removeReport(HostReport report) throws IOException, InterruptedException {
    SiteRequestRouter sites = catalog.sites();
    var removal =
        new HostReportApi.HostRemoval(
            report.image(), report.region(), report.host(), Optional.of(report.entry()));
    try {
      var _ =
          sites.callHeadOffice(() ->
              sites
                  .client()
                  .callWithin(
                      FollowedImageDownloader.REPORT_TIMEOUT, HostReportApi.REMOVE_HOST, removal));
    } catch (RestFailure e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
  }
}
