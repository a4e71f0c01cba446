package io.sealift.client.follow;

import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.model.ShortList;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One pass of {@code image follow} for a pattern: runs the pass of each matching name, one after
 * the other. Each name has its own cache, rollback guard, templates and report, so its failure
 * affects no other. Used once, by one thread.
 */
public final class PatternPass {
  /** The most names that a pattern takes, so that a hostile head office cannot fill the host. */
  static final int MAX_NAMES = 50;

  /** Names the image that a pass works on. If that pass is killed, the next one takes it last. */
  private static final String RUNNING_FILE = "running";

  /** What a pass does with the site, the platform and the head office. */
  interface Effects extends LastFollowResult.Reporter {
    /** Returns the site's catalogue, or throws the same failure for the whole pass. */
    SiteImageCatalog catalog() throws IOException, InterruptedException;

    /** Runs the pass of one name, which reports its own result. */
    HostReport update(ImageFollowConfig entry)
        throws IOException, InterruptedException, CommandFailure;

    boolean hasTemplates(ImageFollowConfig entry)
        throws IOException, InterruptedException, CommandFailure;

    /** Removes the incomplete, withdrawn and deleted templates of a name that has left the site. */
    void cleanUp(ImageFollowConfig entry) throws IOException, InterruptedException, CommandFailure;

    /** Makes the head office forget this host's report about a name, if it has one. */
    void removeReport(HostReport report) throws IOException, InterruptedException;
  }

  /**
   * The outcome of a pass.
   *
   * @param reports the result of each name that is up to date
   * @param failure the summary if any name has failed, with the highest exit code of those
   */
  public record Result(List<HostReport> reports, Optional<CommandFailure> failure) {}

  private final ImageFollowConfig pattern;
  private final List<ImageFollowConfig> otherEntries;
  private final FollowPaths paths;
  private final ImageFollowUpdater.Host host;
  private final Effects effects;
  private final UserMessages messages;

  private final Set<String> takenNames = new LinkedHashSet<>();
  private final Map<String, PatternState.Skipped> skipped = new TreeMap<>();
  private final List<HostReport> reports = new ArrayList<>();
  private final Map<String, ExitCode> failures = new TreeMap<>();
  private PatternState savedState;
  private int refusalCount;

  /** Whether this pass has already searched the platform for a free place, and found none. */
  private boolean isFull;

  /**
   * Reads the pattern's state.
   *
   * @param otherEntries the entries of this host's other timers
   */
  PatternPass(
      ImageFollowConfig pattern,
      List<ImageFollowConfig> otherEntries,
      FollowPaths paths,
      ImageFollowUpdater.Host host,
      Effects effects,
      UserMessages messages)
      throws IOException, CommandFailure {
    this.pattern = pattern;
    this.otherEntries = otherEntries;
    this.paths = paths;
    this.host = host;
    this.effects = effects;
    this.messages = messages;
    this.savedState = PatternState.read(paths.rollbackStateFile(pattern));
    takenNames.addAll(savedState.names());
    savedState.skipped().forEach(entry -> skipped.put(entry.image(), entry));
  }

  /**
   * Updates all names.
   *
   * @throws IOException if the site does not answer. Each active name has then reported that
   */
  Result run() throws IOException, InterruptedException, CommandFailure {
    List<String> names;
    try {
      names = new ArrayList<>(pattern.pattern().orElseThrow().namesIn(effects.catalog()));
    } catch (IOException e) {
      reportOutage();
      throw e;
    }
    names.removeIf(this::isOverridden);
    releaseNamesOutside(names);
    cleanUpNamesOutside(names);

    Path runningFile = paths.workDirectory(pattern).resolve(RUNNING_FILE);
    for (String image :
        inOrder(names, Files.exists(runningFile) ? Files.readString(runningFile) : "")) {
      try {
        markRunning(runningFile, image);
        follow(image, names);
      } catch (IOException | CommandFailure e) {
        failures.put(image, FailureClassifier.exitCode(e));
        messages.warn(image + ": " + FailureClassifier.message(e));
      }
    }
    Files.deleteIfExists(runningFile);
    trySaveState();
    return new Result(
        reports,
        failures.values().stream()
            .max(Comparator.comparingInt(ExitCode::value))
            .map(code ->
                new CommandFailure(
                    code,
                    "%d of %d names have failed: %s"
                        .formatted(
                            failures.size(),
                            Stream.concat(names.stream(), failures.keySet().stream())
                                .distinct()
                                .count(),
                            ShortList.of(List.copyOf(failures.keySet()))))));
  }

  private void markRunning(Path runningFile, String image) {
    try {
      Files.writeString(runningFile, image);
    } catch (IOException e) {
      // Go on, because a rollback must also work on a full disk.
    }
  }

  private boolean isOverridden(String image) {
    return pattern
        .forImage(image)
        .map(entry -> otherEntries.stream().anyMatch(other -> other.overrides(entry)))
        .orElseGet(() -> otherEntries.stream().anyMatch(other -> other.image().equals(image)));
  }

  /** Puts names with a failed last pass behind the others, and the one of a killed pass last. */
  private List<String> inOrder(List<String> names, String interrupted) throws CommandFailure {
    Map<String, Integer> ranks = new HashMap<>();
    for (String image : names) {
      boolean hasFailed =
          lastResult(image).filter(result -> result.report().error().isPresent()).isPresent();
      ranks.put(image, image.equals(interrupted) ? 2 : hasFailed ? 1 : 0);
    }
    return names.stream()
        .sorted(Comparator.comparing(image -> ranks.getOrDefault(image, 0)))
        .toList();
  }

  /**
   * Returns the last result of a name that this pattern has taken, unless the name has left the
   * site.
   */
  private Optional<LastFollowResult> lastResult(String image) throws CommandFailure {
    Optional<ImageFollowConfig> entry =
        takenNames.contains(image) ? pattern.forImage(image) : Optional.empty();
    return entry.isEmpty()
        ? Optional.empty()
        : LastFollowResult.read(paths.workDirectory(entry.get()));
  }

  /**
   * Lets each active name fail, so that the head office learns of it as from an entry for that
   * name.
   */
  private void reportOutage() throws InterruptedException, CommandFailure {
    for (String image : takenNames) {
      if (!isOverridden(image) && lastResult(image).isPresent()) {
        try {
          reports.add(effects.update(pattern.forImage(image).orElseThrow()));
        } catch (IOException | CommandFailure e) {
          failures.put(image, FailureClassifier.exitCode(e));
        }
      }
    }
  }

  /**
   * Deletes the reports of the names that have left the site. Their rollback guards stay, because a
   * site must not reset a guard by hiding its name.
   */
  private void releaseNamesOutside(List<String> names) throws InterruptedException, CommandFailure {
    Set<String> departed = new TreeSet<>(takenNames);
    departed.addAll(skipped.keySet());
    names.forEach(departed::remove);
    for (String image : departed) {
      try {
        Optional<ImageFollowConfig> entry = pattern.forImage(image);
        Optional<LastFollowResult> result = lastResult(image);
        if (entry
            .filter(own -> otherEntries.stream().anyMatch(other -> other.id().equals(own.id())))
            .isPresent()) {
          takenNames.remove(image); // The other entry has taken over its files and its report.
        } else if (result.isPresent()) {
          Path directory = paths.workDirectory(entry.orElseThrow());

          effects.removeReport(result.get().report());
          LastFollowResult.delete(directory);
          messages.accept("%s has left the site, and is no longer followed".formatted(image));
        } else if (skipped.containsKey(image)
            && skipped.get(image).result().reportedAt().isPresent()) {
          effects.removeReport(skipped.get(image).result().report());
        }
        skipped.remove(image);
      } catch (IOException e) {
        messages.warn(
            "the head office still lists this host for %s: %s".formatted(image, e.getMessage()));
      }
    }
  }

  /** No pass runs for a name that has left the site, so nothing else would act on its deletion. */
  private void cleanUpNamesOutside(List<String> names) throws InterruptedException {
    for (String image : takenNames) {
      try {
        if (!names.contains(image) && !isOverridden(image)) {
          effects.cleanUp(pattern.forImage(image).orElseThrow());
        }
      } catch (IOException | CommandFailure e) {
        failures.put(image, FailureClassifier.exitCode(e));
        messages.warn(image + ": " + FailureClassifier.message(e));
      }
    }
  }

  private void follow(String image, List<String> names)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> token = ImageFollowUpdater.changeToken(effects.catalog(), image);
    if (!takenNames.contains(image)) {
      Optional<String> knownUnfitReason =
          Optional.ofNullable(skipped.get(image))
              .filter(entry -> entry.isUnfit() && entry.result().wanted().equals(token))
              .map(entry -> entry.result().report().error().orElse(image));
      // A name without a token has no released version yet.
      if (token.isEmpty()
          || effects.catalog().findVacant(image).isPresent()
          || (knownUnfitReason.isPresent() && host.byTimer())) {
        return;
      }
      if (knownUnfitReason.isPresent()) {
        messages.accept("skipped: " + knownUnfitReason.get());
        return;
      }
      if (pattern.forImage(image).isEmpty()) {
        CommandFailure failure =
            CommandFailure.refused(
                "%s cannot name a template; follow it on its own, with --as".formatted(image));
        reportRefusal(pattern, image, token, failure);
        throw failure;
      }
      take(pattern.forImage(image).orElseThrow(), token, names);
    }
    ImageFollowConfig entry = pattern.forImage(image).orElseThrow();
    try {
      reports.add(effects.update(entry));
    } catch (UnfitImageException e) {
      Optional<LastFollowResult> reportedResult = lastResult(image);
      if (reportedResult.isPresent()) {
        effects.removeReport(reportedResult.get().report());
      }
      drop(entry);
      skip(image, token, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Counts a new name against the limit. A refused one is reported, but gets no file and no
   * template.
   */
  private void take(ImageFollowConfig entry, Optional<String> token, List<String> names)
      throws IOException, InterruptedException, CommandFailure {
    try {
      SiteImageCatalog catalog = effects.catalog();
      entry.requireTrusted(catalog.account(), catalog.find(entry.image()).image());
      Optional<String> rival =
          RollbackGuard.imageOf(paths.rollbackStateFile(entry))
              .filter(image -> !image.equals(entry.image()));
      if (rival.isPresent()) {
        throw CommandFailure.refused(
            "this host has %s under that name; follow one of them on its own, with --as"
                .formatted(rival.get()));
      }
      requireFreePlace(names);
    } catch (IOException | CommandFailure e) {
      reportRefusal(entry, entry.image(), token, e);
      throw e;
    }
    takenNames.add(entry.image());
    skipped.remove(entry.image());
    saveState();
  }

  private void reportRefusal(
      ImageFollowConfig entry, String image, Optional<String> token, Exception failure)
      throws InterruptedException {
    LastFollowResult result =
        skippedResult(entry, image, token, FailureClassifier.message(failure));
    // The head office chooses the names, so it must not get a report for each of thousands.
    if (++refusalCount <= MAX_NAMES && (host.matchesTimer() || !host.hasTimer())) {
      result = result.reportIfDue(effects, result.at(), messages);
    }
    skipped.put(image, new PatternState.Skipped(result, false));
  }

  /** A name that has left the site gives up its place only when its templates are deleted. */
  private void requireFreePlace(List<String> names)
      throws IOException, InterruptedException, CommandFailure {
    for (String image : List.copyOf(takenNames)) {
      ImageFollowConfig entry = pattern.forImage(image).orElseThrow();
      if (takenNames.size() >= MAX_NAMES
          && !isFull
          && !names.contains(image)
          && !effects.hasTemplates(entry)) {
        drop(entry);
      }
    }
    isFull = takenNames.size() >= MAX_NAMES;
    if (isFull) {
      throw CommandFailure.refused(
          "the pattern %s has its limit of %d names; delete the templates of a name that has left the site, or use several longer patterns"
              .formatted(pattern.image(), MAX_NAMES));
    }
  }

  /** Forgets a name that has no template. */
  private void drop(ImageFollowConfig entry) throws IOException, CommandFailure {
    Files.deleteIfExists(paths.rollbackStateFile(entry));
    Directories.delete(paths.workDirectory(entry));
    takenNames.remove(entry.image());
  }

  private void skip(String image, Optional<String> token, String reason) {
    messages.accept("skipped: " + reason);
    skipped.put(
        image, new PatternState.Skipped(skippedResult(pattern, image, token, reason), true));
  }

  private LastFollowResult skippedResult(
      ImageFollowConfig entry, String image, Optional<String> token, String reason) {
    return LastFollowResult.after(
        Optional.ofNullable(skipped.get(image)).map(PatternState.Skipped::result),
        new HostReport(
            image,
            pattern.region(),
            host.name(),
            entry.id(),
            host.hasTimer(),
            Optional.empty(),
            Optional.of(TextSanitizer.of(reason)),
            Optional.of(ProgramRelease.CURRENT)),
        host.clock().instant(),
        token,
        false,
        host.byTimer());
  }

  private void saveState() throws IOException, CommandFailure {
    PatternState state = new PatternState(List.copyOf(takenNames), List.copyOf(skipped.values()));
    if (!state.equals(savedState)) {
      state.write(paths.rollbackStateFile(pattern));
      savedState = state;
    }
  }

  private void trySaveState() throws CommandFailure {
    try {
      saveState();
    } catch (IOException e) {
      messages.warn("cannot save the names of this pattern: " + Directories.reason(e));
    }
  }
}
