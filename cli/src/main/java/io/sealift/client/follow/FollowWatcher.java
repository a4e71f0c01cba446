package io.sealift.client.follow;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Watches the sites of all timers on this host, and starts an entry's pass when it has work. A pass
 * starts a Java process and asks the platform, which costs too much to repeat each minute. The
 * watcher itself changes nothing, so the passes remain the only place that decides. Confined to one
 * thread.
 */
public final class FollowWatcher {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);

  /** systemd then starts the watcher again, from the release that is installed by then. */
  private static final Duration LIFETIME = Duration.ofHours(1);

  private static final UserMessages SILENT = UserMessages.to(line -> {});

  /** Entries with the same login and region share one request. */
  private record Login(Map<String, String> variables, Optional<String> context, RegionId region) {
    /** Omits the variables, because they can contain an access key. */
    @Override
    public String toString() {
      return region.value();
    }
  }

  private final HostCommandRunner runner;
  private final FollowPaths paths;
  private final UserMessages messages;
  private final Map<Login, SiteRequestRouter> routers = new HashMap<>();
  private final Set<Path> damagedFiles = new HashSet<>();
  private final Map<ImageFollowConfig, PassTrigger> triggers = new HashMap<>();

  public FollowWatcher(HostCommandRunner runner, FollowPaths paths, UserMessages messages) {
    this.runner = runner;
    this.paths = paths;
    this.messages = messages;
  }

  /**
   * Watches for an hour.
   *
   * @throws IOException if the directory of the timers' settings cannot be read
   */
  public void run() throws IOException, InterruptedException {
    for (long round = 0; round < LIFETIME.dividedBy(POLL_INTERVAL); round++) {
      for (Map.Entry<Login, List<Saved>> group : timersByLogin().entrySet()) {
        Optional<SiteImageCatalog> catalog = ask(group.getKey(), group.getValue());
        for (Saved timer : group.getValue()) {
          startIfDue(timer, catalog);
        }
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
  }

  /** Skips an entry with a damaged file, so that the others are still watched. */
  private Map<Login, List<Saved>> timersByLogin() throws IOException {
    Map<Login, List<Saved>> timers = new LinkedHashMap<>();
    for (Path file : SystemdFollowTimers.settingsFiles()) {
      try {
        for (Saved timer : SystemdFollowTimers.read(file).stream().toList()) {
          Login login =
              new Login(
                  SystemdFollowTimers.variables(timer),
                  SystemdFollowTimers.context(timer),
                  timer.entry().region());
          timers.computeIfAbsent(login, _ -> new ArrayList<>()).add(timer);
        }
      } catch (IOException e) {
        if (damagedFiles.add(file)) {
          messages.warn("cannot watch the entry of %s: %s".formatted(file, e.getMessage()));
        }
      }
    }
    return timers;
  }

  /**
   * Returns the site's catalogue, or empty after any failure, which the entries' passes will
   * report.
   */
  private Optional<SiteImageCatalog> ask(Login login, List<Saved> timers)
      throws InterruptedException {
    List<String> images = timers.stream().map(timer -> timer.entry().image()).distinct().toList();
    Optional<String> name =
        ImageName.parse(images.get(0))
            .map(ImageName::name)
            .filter(only -> images.size() == 1 && !ImagePattern.isPattern(only));
    try {
      if (!routers.containsKey(login)) {
        ClientSettings settings =
            new ClusterFinder(login.variables()).find(Optional.empty(), login.context()).settings();
        ApiClient client =
            new ApiClient(settings, Duration.ZERO, line -> {}).withProxyOf(login.variables());
        routers.put(login, new SiteRequestRouter(client, login.variables(), SILENT));
      }
      return Optional.of(
          Objects.requireNonNull(routers.get(login))
              .askKnownSite(login.region().value(), site -> site.list(name)));
    } catch (IOException | CommandFailure e) {
      // Read the login and the site's address again, because a user or a pass may have renewed
      // them.
      routers.remove(login);
      return Optional.empty();
    }
  }

  private void startIfDue(Saved timer, Optional<SiteImageCatalog> catalog)
      throws InterruptedException {
    ImageFollowConfig entry = timer.entry();
    Instant now = Instant.now();
    PassTrigger trigger = triggers.computeIfAbsent(entry, _ -> new PassTrigger(now));
    Optional<PassTrigger.Offer> offer =
        catalog.map(
            images -> new PassTrigger.Offer(ImageFollowUpdater.changeToken(images, entry.image())));
    try {
      List<LastFollowResult> names =
          FollowedName.of(timer, paths.of(timer)).stream()
              .flatMap(name -> LastFollowResult.read(name.directory()).stream())
              .toList();
      if (trigger.isDue(offer, LastFollowResult.read(Path.of(timer.directory())), names, now)
          && SystemdFollowTimers.startIfIdle(entry, runner)) {
        trigger.recordStart(offer, now);
      }
    } catch (IOException | CommandFailure e) {
      messages.warn(
          "cannot watch %s: %s".formatted(SystemdFollowTimers.unitName(entry), e.getMessage()));
    }
  }
}
