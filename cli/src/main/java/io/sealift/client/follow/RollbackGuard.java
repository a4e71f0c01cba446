package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.follow.VmTemplatePlatform.Template;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.protocol.view.VersionWithdrawalHistory;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Protects a host against rollback attacks, in which a site replays an old but validly signed
 * release of an image. It remembers the newest release or rollback decision seen, and rejects older
 * ones. Not thread-safe.
 */
public final class RollbackGuard {
  private final StateFile<Saved> file;
  private final ImageFollowConfig config;
  private final boolean acceptsOlder;
  private final UserMessages messages;
  private Optional<Saved> saved;

  /**
   * The content of the guard's state file for one image.
   *
   * @param newest the newest release or rollback decision that this host has seen
   * @param version the version of the last current template; used when an interrupted update has
   *     left no template current
   * @param dropped the decisions that the user discarded with {@code --accept-older}
   */
  record Saved(
      String image,
      DecisionSequenceNumber newest,
      Optional<Integer> version,
      Optional<OverruledRange> dropped) {}

  /**
   * A range of release and rollback decisions that the user discarded with {@code --accept-older}.
   * The range is saved so that a site cannot replay these decisions later.
   */
  record OverruledRange(DecisionSequenceNumber after, DecisionSequenceNumber upTo) {
    boolean contains(DecisionSequenceNumber sequence) {
      return after.isBefore(sequence) && !upTo.isBefore(sequence);
    }
  }

  /**
   * Loads the guard's state file. A damaged file is treated as missing.
   *
   * @param acceptsOlder whether to accept the site's latest version even if it looks outdated
   *     ({@code --accept-older})
   */
  public RollbackGuard(
      Path file, ImageFollowConfig config, boolean acceptsOlder, UserMessages messages) {
    this.file = ClientStateFileCodec.file(file, Saved.class);
    this.config = config;
    this.acceptsOlder = acceptsOlder;
    this.messages = messages;
    this.saved = this.file.readOrEmpty().filter(state -> state.image().equals(config.image()));
  }

  /** Returns the image that a state file belongs to. Empty if the file is missing or damaged. */
  public static Optional<String> imageOf(Path file) {
    return ClientStateFileCodec.file(file, Saved.class).readOrEmpty().map(Saved::image);
  }

  /**
   * Returns whether to install the site's latest version; false if the site merely lags behind this
   * host. First saves the newest release or rollback decision, so that the site cannot replay an
   * older one after aborting the download.
   */
  boolean admit(SiteImage latest, VersionWithdrawalHistory history, List<Template> templates)
      throws IOException {
    // Fail if the state file needs a newer Sealift release. Ignoring the file would let a site roll
    // this host back.
    var _ = file.readUnlessDamaged();
    DecisionSequenceNumber sequence = history.stamp();
    String offerText =
        "region %s offers %s:%d"
            .formatted(config.region(), config.image(), latest.image().version());
    Optional<DecisionSequenceNumber> newest = newestDecision(templates);
    Optional<Integer> lastVersion = saved.flatMap(Saved::version);
    if (acceptsOlder) {
      save(new Saved(config.image(), sequence, lastVersion, overrule(newest, sequence)));
      return true;
    }
    requireNotOutdated(sequence, newest, offerText);
    if (saved.isEmpty()) {
      messages.accept(
          "this host has no record of earlier decisions, so it cannot know whether %s:%d is outdated"
              .formatted(config.image(), latest.image().version()));
    }
    save(new Saved(config.image(), sequence, lastVersion, overruledRange()));
    Optional<TemplateOwnershipTag> current =
        templates.stream()
            .filter(Template::isCurrent)
            .map(Template::tag)
            .max(Comparator.comparingInt(TemplateOwnershipTag::version));
    int hostVersion = current.map(TemplateOwnershipTag::version).or(() -> lastVersion).orElse(0);
    if (hostVersion <= latest.image().version() || history.hasTakenBack(hostVersion)) {
      return true;
    }
    if (current.isPresent()
        && latest.releasedLater().stream().anyMatch(laterVersion -> laterVersion >= hostVersion)) {
      return false;
    }
    boolean isRestored =
        current.filter(tag -> tag.sequenceNumber().journal() != sequence.journal()).isPresent();
    throw new OutdatedVersionException(
        "%s, but shows no rollback, withdrawal or deletion of %s:%d, so this host does not go back%s"
            .formatted(
                offerText,
                config.image(),
                hostVersion,
                isRestored
                    ? "; a restore of the head office may have forgotten that release, so first try 'image release %s:%d' there"
                        .formatted(config.image(), hostVersion)
                    : ""));
  }

  /**
   * Checks and saves the decisions about a name without an offered version. Returns false if this
   * host has never had a version of the name.
   */
  boolean admit(VacantName vacant, List<Template> templates) throws IOException {
    var _ = file.readUnlessDamaged();
    Optional<DecisionSequenceNumber> newest = newestDecision(templates);
    if (saved.isEmpty() && templates.isEmpty()) {
      return false;
    }
    String offerText =
        "region %s offers no version of %s".formatted(config.region(), config.image());
    if (!acceptsOlder) {
      requireNotOutdated(vacant.stamp(), newest, offerText);
    }
    // A backup can contain a withdrawal that a later release has ended. Sequences follow the clock,
    // so they can be compared across journals.
    if (!acceptsOlder
        && newest.filter(seen -> seen.sequence() > vacant.stamp().sequence()).isPresent()
        && templates.stream()
            .anyMatch(
                template -> template.isCurrent() && vacant.hasEnded(template.tag().version()))) {
      throw new OutdatedVersionException(
          offerText
              + ", but this host has seen a later decision, which a restore of the head office has"
              + " forgotten; to keep the version, release it there again");
    }
    save(
        new Saved(
            config.image(),
            vacant.stamp(),
            saved.flatMap(Saved::version).filter(version -> !vacant.hasEnded(version)),
            acceptsOlder ? overrule(newest, vacant.stamp()) : overruledRange()));
    return true;
  }

  private void requireNotOutdated(
      DecisionSequenceNumber sequence, Optional<DecisionSequenceNumber> newest, String offerText)
      throws OutdatedVersionException {
    if (overruledRange().filter(range -> range.contains(sequence)).isPresent()) {
      throw new OutdatedVersionException(
          offerText + " by a decision that --accept-older has overruled on this host");
    }
    if (newest.filter(sequence::isBefore).isPresent()) {
      throw new OutdatedVersionException(
          offerText
              + (sequence.journal() == newest.get().journal()
                  ? ", but this host has seen a later decision; the site's agent is outdated or"
                      + " hostile"
                  : ", but this host has seen a later restore of the head office; the site's agent"
                      + " is outdated or hostile, or the head office's clock was wrong"));
    }
  }

  private Optional<OverruledRange> overruledRange() {
    return saved.flatMap(Saved::dropped);
  }

  /**
   * Returns the newest coordinator decision that this host knows of. Reads the templates' ownership
   * tags as well as the state file, because the file may be lost, and other nodes may have added
   * templates.
   */
  private Optional<DecisionSequenceNumber> newestDecision(List<Template> templates) {
    Stream<DecisionSequenceNumber> tagSequences =
        templates.stream()
            .map(template -> template.tag().sequenceNumber())
            .filter(sequence ->
                overruledRange().map(range -> range.upTo().isBefore(sequence)).orElse(true));
    return Stream.concat(saved.map(Saved::newest).stream(), tagSequences)
        .max(Comparator.naturalOrder());
  }

  /**
   * Returns the range of release and rollback decisions that {@code --accept-older} discards: those
   * that this host has seen and that are newer than {@code accepted}.
   */
  private Optional<OverruledRange> overrule(
      Optional<DecisionSequenceNumber> newest, DecisionSequenceNumber accepted) {
    return Stream.concat(newest.stream(), overruledRange().map(OverruledRange::upTo).stream())
        .max(Comparator.naturalOrder())
        .filter(accepted::isBefore)
        .map(highest ->
            highest.journal() == accepted.journal()
                ? new OverruledRange(accepted, highest)
                : new OverruledRange(endOfJournal(accepted), endOfJournal(highest)));
  }

  private static DecisionSequenceNumber endOfJournal(DecisionSequenceNumber sequence) {
    return new DecisionSequenceNumber(sequence.journal(), Long.MAX_VALUE);
  }

  /** Records the version that has become the current template. */
  void recordCurrentVersion(int version) {
    Saved before = saved.orElseThrow();
    save(new Saved(before.image(), before.newest(), Optional.of(version), before.dropped()));
  }

  /**
   * Saves the state. A failure is only a warning, because a rollback must also work on a full disk.
   */
  private void save(Saved newState) {
    if (saved.equals(Optional.of(newState))) {
      return;
    }
    saved = Optional.of(newState);
    try {
      Directories.createPrivate(file.path().resolveSibling(""));
      file.update(newState);
    } catch (IOException e) {
      messages.warn("cannot save the last decision, so the site could undo it: " + e.getMessage());
    }
  }
}
