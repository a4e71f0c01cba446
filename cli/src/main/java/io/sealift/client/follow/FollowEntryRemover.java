package io.sealift.client.follow;

import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.HostReportApi.HostRemoval;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes an entry of {@code image follow} from this host: its timer, caches and rollback guards.
 * Its complete templates stay.
 *
 * @param paths the directories of the user who created the entry
 */
@SuppressWarnings("try") // The locks only have to be held.
public record FollowEntryRemover(
    Map<String, String> environment, FollowPaths paths, UserMessages messages) {

  /** Returns the reports that the head office should now forget. */
  public List<HostRemoval> remove(Saved saved)
      throws IOException, InterruptedException, CommandFailure {
    ImageFollowConfig config = saved.entry();
    HostCommandRunner runner = new HostCommandRunner(Path.of(saved.directory()), environment);
    TemplateDiskCache cache = TemplateDiskCache.create(runner.directory(), config);
    if (SystemdFollowTimers.isInstalled(config)) {
      SystemdFollowTimers.remove(config, runner);
    }
    List<HostRemoval> removals = new ArrayList<>();
    for (FollowedName name : FollowedName.of(saved, paths)) {
      deleteFiles(name);
      removals.add(removal(name.entry().image(), name.entry()));
    }
    if (config.pattern().isPresent()) {
      for (var skipped : PatternState.read(paths.rollbackStateFile(config)).skipped()) {
        if (!skipped.isUnfit()) {
          removals.add(removal(skipped.image(), config.forImage(skipped.image()).orElse(config)));
        }
      }
      try (FileChannel unusedLock = cache.lock()) {
        Files.deleteIfExists(paths.rollbackStateFile(config));
        Directories.delete(runner.directory());
      }
    }
    return removals;
  }

  private static HostRemoval removal(String image, ImageFollowConfig entry) throws IOException {
    return new HostRemoval(
        image, entry.region(), ImageFollowUpdater.thisHost(), Optional.of(entry.id()));
  }

  private void deleteFiles(FollowedName name)
      throws IOException, InterruptedException, CommandFailure {
    ImageFollowConfig config = name.entry();
    TemplateDiskCache cache = TemplateDiskCache.create(name.directory(), config);
    try (FileChannel unusedLock = cache.lock()) {
      // Stopping the timer may have interrupted a template's creation, so clean up after it now.
      try {
        VmTemplatePlatform platform =
            config.platform(new HostCommandRunner(name.directory(), environment), messages);
        new TemplateReconciler(cache, platform, Optional.empty(), messages).completeTemplates();
      } catch (IOException | CommandFailure e) {
        messages.warn("cannot look for an unfinished template: " + e.getMessage());
      }
      Directories.delete(name.directory());
      Files.deleteIfExists(paths.rollbackStateFile(config));
    }
  }
}
