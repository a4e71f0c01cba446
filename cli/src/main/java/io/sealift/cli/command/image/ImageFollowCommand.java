package io.sealift.cli.command.image;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.image.ImageFollowUpdater.Host;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.client.follow.HostCommandRunner;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.RollbackGuard;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.follow.TemplateDiskCache;
import io.sealift.client.follow.TemplateReconciler;
import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code image follow}: updates a VM template to an image's latest version, and manages the systemd
 * timers that keep the template up to date.
 */
@Command(
    name = "follow",
    description = {
      "Keep a template on this host equal to the region's latest version.",
      "It makes one pass now, and installs a timer that repeats it every five minutes.",
      "Sealift does not encrypt the templates, or its own copy of the last version.",
      "Without arguments, it lists the entries of this host."
    })
@SuppressWarnings("try") // The locks only have to be held.
public final class ImageFollowCommand extends ClientCommand {
  @Parameters(arity = "0..1", paramLabel = "NAME", description = "The image: web, or ACCOUNT/web.")
  private String image = "";

  @Mixin private FollowOptions options = new FollowOptions();

  @Option(
      names = "--once",
      description =
          "Make one pass now, and install nothing. It has the options of this host's timer, if it"
              + " has one.")
  private boolean once;

  @Option(
      names = "--accept-older",
      description =
          "In this pass, take the region's latest version although the host has refused it as"
              + " outdated. First check that version at the head office.")
  private boolean acceptsOlder;

  @Option(names = "--stop", description = "End this host's entry. Its templates stay.")
  private boolean stop;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "With --stop: only forget the reports of this host.")
  private @Nullable String host;

  private boolean hasPassBegun;

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    if ((host != null && !stop) || (stop && once)) {
      throw CommandFailure.usage(stop ? "--stop: not with --once" : "--host: needs --stop");
    }
    if (acceptsOlder && (stop || image.isEmpty())) {
      throw CommandFailure.usage("--accept-older: needs a NAME, and no --stop");
    }
    if (program().account().isPresent() && host == null) {
      throw CommandFailure.usage(
          "--account: only with --stop and --host; hosts need their own key");
    }
    if (host == null) {
      RootPathChecks.requireHomes(environment());
    }
    if (!image.isEmpty()) {
      super.run();
    } else if (options.isEmpty() && !once && !stop) {
      printout.result(Map.of("entries", FollowTimerTable.print(printout)));
    } else {
      throw CommandFailure.usage("NAME: name the image, such as web");
    }
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (host != null) {
      if (!options.namesRegion()) {
        options.assumeRegion(new FollowedImageLookup(client, image).regionOf(host));
      }
      var gone = new HostReportApi.HostRemoval(image, options.region(), host, Optional.empty());
      printout.result(client.call(HostReportApi.REMOVE_HOST, gone));
      printout.line("forgot %s in %s for %s".formatted(host, gone.region(), image));
    } else if (stop) {
      stop(client, toStop(client));
    } else {
      try {
        follow(client, toFollow(client));
      } catch (IOException | CommandFailure e) {
        // A timer's output goes only to the journal. A pass reports its own failure once it begins.
        if (isByTimer() && !hasPassBegun) {
          reportRefusal(client, e);
        }
        throw e;
      }
    }
  }

  /** Only warns if the report fails, so that the command still ends with its first error. */
  private void reportRefusal(ApiClient client, Exception failure) throws InterruptedException {
    try {
      Optional<Saved> timer = withTimer();
      if (timer.isPresent()) {
        ImageFollowUpdater.reportRefusal(timer.get(), failure, client, notes());
      }
    } catch (IOException | CommandFailure e) {
      warn("cannot report the failure to the head office: " + e.getMessage());
    }
  }

  private boolean isByTimer() {
    return environment().containsKey(SystemdFollowTimers.BY_TIMER);
  }

  /** Returns the options, merged into the saved settings of the matching systemd timer, if any. */
  private ImageFollowConfig toFollow(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    Optional<ImageFollowConfig> saved =
        options.namesPlace() ? Optional.empty() : withTimer().map(Saved::entry);
    if (saved.isEmpty()) {
      ImageFollowConfig typed = typed(client);
      saved =
          timers()
              .map(Saved::entry)
              .filter(old -> FollowOptions.name(old).equals(FollowOptions.name(typed)))
              .findAny();
      if (saved.isEmpty()) {
        return typed;
      }
    }
    ImageFollowConfig entry = options.over(saved.get());
    if (once
        && !(entry.settings().equals(saved.get().settings())
            && entry.bus().equals(saved.get().bus()))) {
      throw CommandFailure.usage(
          "--once: the timer would undo another --set or --bus; leave out --once to change the"
              + " timer");
    }
    return entry;
  }

  /**
   * Parses the options. Without {@code --region}, uses the region of the installed systemd timer,
   * or else this host's region.
   */
  private ImageFollowConfig typed(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    String name = options.check(image);
    if (!options.namesRegion()) {
      Optional<ImageFollowConfig> old =
          timers()
              .map(Saved::entry)
              .filter(it -> it.name().equals(name) && options.match(it))
              .findAny();
      options.assumeRegion(
          old.isPresent() ? old.get().region().value() : RegionResolver.ofHost(hostSites(client)));
    }
    return options.entry(image, environment());
  }

  private static Stream<Saved> timers() throws IOException {
    return SystemdFollowTimers.isPossible() ? SystemdFollowTimers.all().stream() : Stream.empty();
  }

  private void follow(ApiClient client, ImageFollowConfig entry)
      throws IOException, InterruptedException, CommandFailure {
    HostCommandRunner programs = new HostCommandRunner(paths().work(entry), environment());
    VmTemplatePlatform platform = entry.platform(programs, notes());
    if (!once && !SystemdFollowTimers.isPossible()) {
      throw CommandFailure.refused(
          "a timer needs systemd and root; or add --once, and repeat the command yourself");
    }
    if (!once) {
      SystemdFollowTimers.requireTrusted(environment());
      var unused = programs.find(program().calledAs());
    }
    if (SystemdFollowTimers.has(entry)) {
      requireFreeId(entry);
    } else if (!once) {
      onEarlyEnd("no timer was installed; repeat the command when the cause is fixed");
    }
    TemplateDiskCache cache = TemplateDiskCache.create(programs.directory(), entry);
    SiteRequestRouter sites = hostSites(client);
    if (!once && !SystemdFollowTimers.has(entry)) {
      new FollowedImageLookup(client, entry.image())
          .awaitFirstCopy(sites, entry.region(), platform, notes());
    }
    var region = new FollowedImageDownloader(cache, sites, this::progress, notes());
    if (!once && !SystemdFollowTimers.has(entry) && region.hasLostLatest()) {
      platform.check();
      installWithoutPass(client, entry, programs);
      return;
    }
    hasPassBegun = true;
    HostReport report;
    try (FileChannel unusedLock = cache.lock()) {
      report =
          new ImageFollowUpdater(
                  cache,
                  platform,
                  region,
                  new RollbackGuard(paths().decisions(entry), entry, acceptsOlder, notes()),
                  Host.local(entry, isByTimer()),
                  notes())
              .run();
    }
    if (!once) {
      install(client, entry, programs);
      SystemdFollowTimers.runNow(entry, programs);
      noteTimer(entry);
    }
    printout.result(
        report,
        Map.of(
            "receivedBytes", region.receivedBytes(), "hasTimer", SystemdFollowTimers.has(entry)));
    printout.line(
        "%s in %s is %s:%d"
            .formatted(
                entry.name(), entry.destination(), entry.image(), report.version().orElseThrow()));
  }

  /**
   * Installs the systemd timer without creating a template, because the region has lost the image.
   * The timer then picks up the next version.
   */
  private void installWithoutPass(
      ApiClient client, ImageFollowConfig entry, HostCommandRunner programs)
      throws IOException, InterruptedException {
    install(client, entry, programs);
    noteTimer(entry);
    String reason =
        "%s has lost %s, so no template was made yet".formatted(entry.region(), entry.image());
    warn(reason + "; the timer takes the first version that arrives");
    printout.result(
        Host.local(entry, false).report(entry, Optional.empty(), Optional.of(reason)),
        Map.of("receivedBytes", 0, "hasTimer", true));
  }

  private void noteTimer(ImageFollowConfig entry) {
    note(
        "a timer repeats this every five minutes; its log: journalctl -u "
            + SystemdFollowTimers.unit(entry));
  }

  /** Refuses to replace a timer that follows another image, region or destination. */
  private static void requireFreeId(ImageFollowConfig entry) throws IOException, CommandFailure {
    for (Saved saved : SystemdFollowTimers.all()) {
      ImageFollowConfig old = saved.entry();
      if (old.id().equals(entry.id())
          && !List.of(old.image(), old.region(), old.place())
              .equals(List.of(entry.image(), entry.region(), entry.place()))) {
        throw CommandFailure.refused(
                "%s in %s already follows %s of %s; choose a name with --as"
                    .formatted(old.name(), old.destination(), old.image(), old.region()))
            .with(stopping("or first end that", old));
      }
    }
  }

  private static Remedy stopping(String purpose, ImageFollowConfig entry) {
    return Remedy.of(purpose, "image follow", FollowOptions.naming(entry, "--stop"));
  }

  private void install(ApiClient client, ImageFollowConfig entry, HostCommandRunner programs)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(programs.find(program().calledAs()).toString(), "image", "follow"));
    command.addAll(FollowOptions.arguments(entry));
    command.add("--once");
    // Refer to the saved login by name, so that the timer picks up a later 'sealift login'.
    boolean isLogin =
        contextName().isPresent() && !environment().containsKey(ClientSettings.ACCESS_KEY_ID);
    if (isLogin) {
      command.add("--context=" + contextName().orElseThrow());
    }
    ClientSettings cluster = client.settings();
    String log = "journalctl -u " + SystemdFollowTimers.unit(entry);
    onEarlyEnd("the timer was installed, but does not work; see why with: " + log);
    SystemdFollowTimers.install(entry, programs, command, isLogin ? Map.of() : cluster.variables());
  }

  /** Returns the saved settings of the systemd timer that matches the image and the options. */
  private Optional<Saved> withTimer() throws IOException, CommandFailure {
    List<Saved> found =
        timers()
            .filter(it -> List.of(it.entry().image(), it.entry().name()).contains(image))
            .filter(it -> options.match(it.entry()))
            .toList();
    if (found.size() > 1) {
      ImageFollowConfig first = found.get(0).entry();
      throw CommandFailure.usage("this host has %d entries for %s".formatted(found.size(), image))
          .with(
              Remedy.of(
                  "name one, for example",
                  "image follow",
                  FollowOptions.naming(first, stop ? "--stop" : "--once")));
    }
    return found.stream().findFirst();
  }

  /**
   * Finds the saved settings for {@code --stop} to remove. They belong to a systemd timer, or to an
   * earlier run with {@code --once}.
   */
  private Saved toStop(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    Optional<Saved> saved = withTimer();
    if (saved.isPresent()) {
      return saved.get();
    } else if (options.namesPlace()) {
      ImageFollowConfig entry = typed(client);
      if (!SystemdFollowTimers.has(entry) && Files.isDirectory(paths().work(entry))) {
        return new Saved(entry, paths().work(entry).toString(), Optional.empty());
      }
    }
    throw CommandFailure.notFound(
            "no timer of this user follows %s; after --once, repeat its options".formatted(image))
        .with(Remedy.of("to see all timers, as root", "image follow"));
  }

  private void stop(ApiClient client, Saved saved)
      throws IOException, InterruptedException, CommandFailure {
    ImageFollowConfig entry = saved.entry();
    HostCommandRunner programs = new HostCommandRunner(Path.of(saved.directory()), environment());
    TemplateDiskCache cache = TemplateDiskCache.create(programs.directory(), entry);
    if (SystemdFollowTimers.has(entry)) {
      SystemdFollowTimers.remove(entry, programs);
    }
    try (FileChannel unusedLock = cache.lock()) {
      // Stopping the timer may have interrupted a template's creation, so clean up after it now.
      try {
        new TemplateReconciler(cache, entry.platform(programs, notes()), Optional.empty(), notes())
            .completeTemplates();
      } catch (IOException | CommandFailure e) {
        warn("cannot look for an unfinished template: " + e.getMessage());
      }
      Directories.delete(programs.directory());
      Files.deleteIfExists(paths().decisions(entry));
    }
    printout.result(entry);
    printout.line(
        "stopped %s in %s; its templates stay".formatted(entry.name(), entry.destination()));
    var gone =
        new HostReportApi.HostRemoval(
            entry.image(), entry.region(), ImageFollowUpdater.thisHost(), Optional.of(entry.id()));
    try {
      client.call(HostReportApi.REMOVE_HOST, gone);
    } catch (IOException e) {
      if (!(e instanceof RestFailure refusal && refusal.isNotFound())) {
        String problem = "the head office still lists this host: " + e.getMessage();
        warn(program().appendRemedy(problem, Optional.of(gone.remedy("to forget it later"))));
      }
    }
  }

  private FollowPaths paths() {
    return new FollowPaths(environment(), System.getProperty("user.home"));
  }
}
