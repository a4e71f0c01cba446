package io.sealift.cli.command.image;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.RestFailure;
import io.sealift.client.follow.CachedSiteCatalog;
import io.sealift.client.follow.FollowEntryRemover;
import io.sealift.client.follow.FollowPaths;
import io.sealift.client.follow.FollowSession;
import io.sealift.client.follow.FollowWatcher;
import io.sealift.client.follow.FollowedName;
import io.sealift.client.follow.HostCommandRunner;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.ImageFollowUpdater;
import io.sealift.client.follow.ImageFollowUpdater.Host;
import io.sealift.client.follow.ImagePattern;
import io.sealift.client.follow.LastFollowResult;
import io.sealift.client.follow.PatternPass;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.follow.TemplateDiskCache;
import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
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
      "It makes one pass now, and installs a timer that repeats it within a minute of each change.",
      "Sealift does not encrypt the templates, or its own copy of the last version.",
      "Without arguments, it lists the entries of this host."
    })
public final class ImageFollowCommand extends ClientCommand {
  private static final String QUOTING_ADVICE =
      "quote the pattern, as in 'till-*', so that the shell does not expand it";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "The image: web, or ACCOUNT/web. A quoted pattern such as 'till-*' follows all names that"
              + " start so, also later ones.")
  private String image = "";

  /** The shell passes several names if it has expanded a pattern to the files that match it. */
  @Parameters(index = "1..*", hidden = true)
  private List<String> furtherNames = new ArrayList<>();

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

  @Option(
      names = "--watch",
      hidden = true,
      description = "Run as the service that starts the passes of all timers.")
  private boolean watches;

  private boolean hasPassBegun;

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    if ((host != null && !stop) || (stop && once)) {
      throw CommandFailure.usage(stop ? "--stop: not with --once" : "--host: needs --stop");
    }
    if (!furtherNames.isEmpty()) {
      throw CommandFailure.usage("NAME: give only one; " + QUOTING_ADVICE);
    }
    if (acceptsOlder && (stop || image.isEmpty() || ImagePattern.isPattern(image))) {
      throw CommandFailure.usage("--accept-older: needs one NAME, and no --stop");
    }
    if (host != null && ImagePattern.isPattern(image)) {
      throw CommandFailure.usage("--host: needs one NAME, and no pattern");
    }
    if (hints().account().isPresent() && host == null) {
      throw CommandFailure.usage(
          "--account: only with --stop and --host; hosts need their own key");
    }
    if (host == null) {
      RootPathChecks.requireHomes(environment());
    }
    if (watches) {
      new FollowWatcher(new HostCommandRunner(Path.of("/"), environment()), paths(), messages())
          .run();
    } else if (!image.isEmpty()) {
      super.run();
    } else if (options.isEmpty() && !once && !stop) {
      commandOutput.result(Map.of("entries", FollowTimerTable.print(commandOutput, paths())));
    } else {
      throw CommandFailure.usage("NAME: name the image, such as web");
    }
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (host != null) {
      if (!options.hasRegion()) {
        options.setRegion(new FollowedImageLookup(client, image).regionOf(host));
      }
      var removal = new HostReportApi.HostRemoval(image, options.region(), host, Optional.empty());
      commandOutput.result(client.call(HostReportApi.REMOVE_HOST, removal));
      commandOutput.line("forgot %s in %s for %s".formatted(host, removal.region(), image));
    } else if (stop) {
      stop(client, findEntryToStop(client));
    } else {
      try {
        follow(client, resolveConfig(client));
      } catch (IOException | CommandFailure e) {
        // A timer's output goes only to the journal. A pass reports its own failure once it begins.
        if (isByTimer() && !hasPassBegun) {
          reportRefusal(client, e);
        }
        if (e instanceof RestFailure refusal
            && refusal.isNotFound()
            && !isByTimer()
            && Files.exists(Path.of(image))) {
          throw CommandFailure.usage(
              "NAME: %s is a file, and no image in the region; %s".formatted(image, QUOTING_ADVICE),
              e);
        }
        throw e;
      }
    }
  }

  /** Only warns if the report fails, so that the command still ends with its first error. */
  private void reportRefusal(ApiClient client, Exception failure) throws InterruptedException {
    try {
      Optional<Saved> timer = findTimer();
      for (FollowedName name :
          timer.isEmpty() ? List.<FollowedName>of() : FollowedName.of(timer.get(), paths())) {
        // A name of a pattern has no result after it has left the site.
        if (!ImagePattern.isPattern(image) || LastFollowResult.read(name.directory()).isPresent()) {
          ImageFollowUpdater.reportRefusal(
              name.entry(), name.directory(), failure, client, messages());
        }
      }
    } catch (IOException | CommandFailure e) {
      warn("cannot report the failure to the head office: " + e.getMessage());
    }
  }

  private boolean isByTimer() {
    return environment().containsKey(SystemdFollowTimers.BY_TIMER);
  }

  /** Returns the options, merged into the saved settings of the matching systemd timer, if any. */
  private ImageFollowConfig resolveConfig(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    Optional<ImageFollowConfig> saved = options.hasDestination() ? Optional.empty() : findEntry();
    if (saved.isEmpty()) {
      ImageFollowConfig requested = configFromOptions(client);
      saved =
          SystemdFollowTimers.entriesFor(image).stream()
              .filter(existing ->
                  existing.identifyingArguments().equals(requested.identifyingArguments()))
              .findAny();
      if (saved.isEmpty()) {
        return requested;
      }
    }
    ImageFollowConfig config = options.applyTo(saved.get());
    if (once
        && !(config.settings().equals(saved.get().settings())
            && config.bus().equals(saved.get().bus()))) {
      throw CommandFailure.usage(
          "--once: the timer would undo another --set or --bus; leave out --once to change the"
              + " timer");
    }
    return config;
  }

  /**
   * Parses the options. Without {@code --region}, uses the region of the installed systemd timer,
   * or else this host's region.
   */
  private ImageFollowConfig configFromOptions(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    String name = options.check(image);
    if (!options.hasRegion()) {
      Optional<ImageFollowConfig> existing =
          Stream.concat(timers().map(Saved::entry), SystemdFollowTimers.entriesFor(image).stream())
              .filter(config -> config.name().equals(name) && options.matches(config))
              .findAny();
      options.setRegion(
          existing.isPresent()
              ? existing.get().region().value()
              : RegionResolver.ofHost(siteRouter(client)));
    }
    return options.toConfig(image, environment());
  }

  private static Stream<Saved> timers() throws IOException {
    return SystemdFollowTimers.listIfReadable().stream();
  }

  private void follow(ApiClient client, ImageFollowConfig config)
      throws IOException, InterruptedException, CommandFailure {
    HostCommandRunner runner = new HostCommandRunner(paths().workDirectory(config), environment());
    VmTemplatePlatform platform = config.platform(runner, messages());
    if (!once && !SystemdFollowTimers.isAvailable()) {
      throw CommandFailure.refused(
          "a timer needs systemd and root; or add --once, and repeat the command yourself");
    }
    if (!once) {
      SystemdFollowTimers.requireTrusted(environment());
      var _ = runner.findProgram(hints().programName());
    }
    requireNoOverlap(config);
    if (SystemdFollowTimers.isInstalled(config)) {
      requireFreeId(config);
    } else if (!once) {
      setEarlyExitHint("no timer was installed; repeat the command when the cause is fixed");
    }
    var unusedCache = TemplateDiskCache.create(runner.directory(), config);
    var catalog = new CachedSiteCatalog(siteRouter(client), config);
    var session =
        new FollowSession(
            catalog, runner, paths(), Host.local(config, isByTimer()), this::progress, messages());
    if (config.pattern().isPresent()) {
      followPattern(client, config, runner, session);
      return;
    }
    if (!once && !SystemdFollowTimers.isInstalled(config)) {
      new FollowedImageLookup(client, config.image())
          .awaitFirstCopy(catalog.sites(), config.region(), platform, messages());
      if (catalog.hasLostLatest()) {
        platform.check();
        installWithoutPass(client, config, runner);
        return;
      }
    }
    hasPassBegun = true;
    HostReport report = session.update(config, acceptsOlder);
    if (!once) {
      installTimer(client, config, runner);
      SystemdFollowTimers.runNow(config, runner);
      printTimerNote(config);
    }
    commandOutput.result(
        report,
        Map.of(
            "receivedBytes",
            session.receivedBytes(),
            "hasTimer",
            Host.local(config, false).hasTimer()));
    printState(config, report);
  }

  private static List<ImageFollowConfig> otherEntries(ImageFollowConfig config) throws IOException {
    return timers()
        .map(Saved::entry)
        .filter(entry -> !entry.image().equals(config.image()))
        .toList();
  }

  private static void requireNoOverlap(ImageFollowConfig config)
      throws IOException, CommandFailure {
    for (ImageFollowConfig other : otherEntries(config)) {
      if (other.kind().equals(config.kind())
          && config.pattern().flatMap(own -> other.pattern().filter(own::overlaps)).isPresent()) {
        throw CommandFailure.usage(
                "NAME: %s overlaps %s, which this host follows into %s"
                    .formatted(config.image(), other.image(), other.destination()))
            .with(stopRemedy("first end that", other));
      }
    }
  }

  private void printState(ImageFollowConfig config, HostReport report) {
    commandOutput.line(
        "%s in %s is %s"
            .formatted(
                config.name(),
                config.destination(),
                report
                    .version()
                    .map(version -> config.image() + ":" + version)
                    .orElse("not offered, because its last version is withdrawn or deleted")));
  }

  /**
   * Installs the timer even if single names fail, because the other names must not wait for them.
   */
  private void followPattern(
      ApiClient client, ImageFollowConfig config, HostCommandRunner runner, FollowSession session)
      throws IOException, InterruptedException, CommandFailure {
    hasPassBegun = true;
    PatternPass.Result result = session.updateAll(config, otherEntries(config));
    if (!once) {
      installTimer(client, config, runner);
      if (result.failure().isEmpty()) {
        SystemdFollowTimers.runNow(config, runner);
      }
      clearEarlyExitHint();
      printTimerNote(config);
    }
    result
        .reports()
        .forEach(report -> printState(config.forImage(report.image()).orElseThrow(), report));
    if (result.failure().isPresent()) {
      throw result.failure().get();
    }
    if (result.reports().isEmpty()) {
      printNote("%s has no image for %s yet".formatted(config.region(), config.image()));
    }
    commandOutput.result(
        Map.of(
            "pattern",
            config.image(),
            "names",
            result.reports(),
            "receivedBytes",
            session.receivedBytes(),
            "hasTimer",
            SystemdFollowTimers.isInstalled(config)));
  }

  /**
   * Installs the systemd timer without creating a template, because the region has lost the image.
   * The timer then picks up the next version.
   */
  private void installWithoutPass(
      ApiClient client, ImageFollowConfig config, HostCommandRunner runner)
      throws IOException, InterruptedException {
    installTimer(client, config, runner);
    printTimerNote(config);
    String reason =
        "%s has lost %s, so no template was made yet".formatted(config.region(), config.image());
    warn(reason + "; the timer takes the first version that arrives");
    commandOutput.result(
        Host.local(config, false).report(config, Optional.empty(), Optional.of(reason)),
        Map.of("receivedBytes", 0, "hasTimer", true));
  }

  private void printTimerNote(ImageFollowConfig config) {
    printNote(
        "a timer repeats this after each release; its log: journalctl -u "
            + SystemdFollowTimers.unitName(config));
  }

  /** Refuses to replace a timer that follows another image, region or destination. */
  private static void requireFreeId(ImageFollowConfig config) throws IOException, CommandFailure {
    for (Saved saved : SystemdFollowTimers.list()) {
      ImageFollowConfig existing = saved.entry();
      if (existing.id().equals(config.id())
          && !List.of(existing.image(), existing.region(), existing.place())
              .equals(List.of(config.image(), config.region(), config.place()))) {
        throw CommandFailure.refused(
                "%s in %s already follows %s of %s; choose a name with --as"
                    .formatted(
                        existing.name(),
                        existing.destination(),
                        existing.image(),
                        existing.region()))
            .with(stopRemedy("or first end that", existing));
      }
    }
  }

  private static Remedy stopRemedy(String purpose, ImageFollowConfig config) {
    return Remedy.of(purpose, "image follow", config.identifyingArgumentsWith("--stop"));
  }

  private void installTimer(ApiClient client, ImageFollowConfig config, HostCommandRunner runner)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(runner.findProgram(hints().programName()).toString(), "image", "follow"));
    command.addAll(config.arguments());
    command.add("--once");
    // Refer to the saved login by name, so that the timer picks up a later 'sealift login'.
    boolean usesSavedLogin =
        contextName().isPresent() && !environment().containsKey(ClientSettings.ACCESS_KEY_ID);
    if (usesSavedLogin) {
      command.add("--context=" + contextName().orElseThrow());
    }
    ClientSettings settings = client.settings();
    String logCommand = "journalctl -u " + SystemdFollowTimers.unitName(config);
    setEarlyExitHint("the timer was installed, but does not work; see why with: " + logCommand);
    SystemdFollowTimers.install(
        config, runner, command, usesSavedLogin ? Map.of() : settings.variables());
  }

  /**
   * Returns the entry that matches the image and the options. It may be one that a pattern stands
   * for.
   */
  private Optional<ImageFollowConfig> findEntry() throws IOException, CommandFailure {
    List<ImageFollowConfig> matches =
        SystemdFollowTimers.entriesFor(image).stream()
            .filter(options::matches)
            .filter(entry -> !stop || SystemdFollowTimers.isInstalled(entry))
            .toList();
    if (matches.size() > 1) {
      throw CommandFailure.usage("this host has %d entries for %s".formatted(matches.size(), image))
          .with(
              Remedy.of(
                  "name one, for example",
                  "image follow",
                  matches.get(0).identifyingArgumentsWith(stop ? "--stop" : "--once")));
    }
    return matches.stream().findFirst();
  }

  /** Returns the saved settings of the systemd timer that matches the image and the options. */
  private Optional<Saved> findTimer() throws IOException, CommandFailure {
    Optional<ImageFollowConfig> entry = findEntry();
    return timers().filter(timer -> entry.equals(Optional.of(timer.entry()))).findFirst();
  }

  /**
   * Finds the saved settings for {@code --stop} to remove. They belong to a systemd timer, or to an
   * earlier run with {@code --once}.
   */
  private Saved findEntryToStop(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    Optional<Saved> saved = findTimer();
    if (saved.isPresent()) {
      return saved.get();
    } else if (SystemdFollowTimers.entriesFor(image).stream().anyMatch(options::matches)) {
      throw CommandFailure.refused(
              "a pattern follows %s; stop the pattern, or take the image out of this region"
                  .formatted(image))
          .with(Remedy.of("to see all timers", "image follow"));
    } else if (options.hasDestination()) {
      ImageFollowConfig config = configFromOptions(client);
      if (!SystemdFollowTimers.isInstalled(config)
          && Files.isDirectory(paths().workDirectory(config))) {
        return new Saved(config, paths().workDirectory(config).toString(), Optional.empty());
      }
    }
    throw CommandFailure.notFound(
            "no timer of this user follows %s; after --once, repeat its options".formatted(image))
        .with(Remedy.of("to see all timers, as root", "image follow"));
  }

  private void stop(ApiClient client, Saved saved)
      throws IOException, InterruptedException, CommandFailure {
    ImageFollowConfig config = saved.entry();
    List<HostReportApi.HostRemoval> removals =
        new FollowEntryRemover(environment(), paths().of(saved), messages()).remove(saved);
    commandOutput.result(config);
    commandOutput.line(
        "stopped %s in %s; its templates stay".formatted(config.name(), config.destination()));
    for (HostReportApi.HostRemoval removal : removals) {
      removeReport(client, removal);
    }
  }

  private void removeReport(ApiClient client, HostReportApi.HostRemoval removal)
      throws IOException, InterruptedException {
    try {
      client.call(HostReportApi.REMOVE_HOST, removal);
    } catch (IOException e) {
      if (!(e instanceof RestFailure refusal && refusal.isNotFound())) {
        String problem = "the head office still lists this host: " + e.getMessage();
        warn(hints().appendRemedy(problem, Optional.of(removal.remedy("to forget it later"))));
      }
    }
  }

  private FollowPaths paths() {
    return new FollowPaths(environment(), System.getProperty("user.home"));
  }
}
