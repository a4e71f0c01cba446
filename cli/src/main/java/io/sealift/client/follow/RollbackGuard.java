package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.follow.VmTemplatePlatform.Template;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.SiteImage;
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
  private final ImageFollowConfig entry;
  private final boolean acceptsOlder;
  private final UserMessages notes;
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
    boolean contains(DecisionSequenceNumber stamp) {
      return after.isBefore(stamp) && !upTo.isBefore(stamp);
    }
  }

  /**
   * Loads the guard's state file. A damaged file is treated as missing.
   *
   * @param acceptsOlder whether to accept the site's latest version even if it looks outdated
   *     ({@code --accept-older})
   */
  public RollbackGuard(
      Path file, ImageFollowConfig entry, boolean acceptsOlder, UserMessages notes) {
    this.file = ClientStateFileCodec.file(file, Saved.class);
    this.entry = entry;
    this.acceptsOlder = acceptsOlder;
    this.notes = notes;
    this.saved = this.file.readOrEmpty().filter(it -> it.image().equals(entry.image()));
  }

  /**
   * Returns whether to install the site's latest version; false if the site merely lags behind this
   * host. First saves the newest release or rollback decision, so that the site cannot replay an
   * older one after aborting the download.
   */
  boolean admit(SiteImage latest, VersionWithdrawalHistory history, List<Template> present)
      throws IOException {
    // Fail if the state file needs a newer Sealift release. Ignoring the file would let a site roll
    // this host back.
    var unused = file.readUnlessDamaged();
    DecisionSequenceNumber stamp = history.stamp();
    String offer =
        "region %s offers %s:%d".formatted(entry.region(), entry.image(), latest.image().version());
    Optional<DecisionSequenceNumber> newest = newest(present);
    Optional<Integer> last = saved.flatMap(Saved::version);
    if (acceptsOlder) {
      save(new Saved(entry.image(), stamp, last, overrule(newest, stamp)));
      return true;
    }
    requireCurrent(stamp, newest, offer);
    if (saved.isEmpty()) {
      notes.accept(
          "this host has no record of earlier decisions, so it cannot know whether %s:%d is outdated"
              .formatted(entry.image(), latest.image().version()));
    }
    save(new Saved(entry.image(), stamp, last, dropped()));
    Optional<TemplateOwnershipTag> current =
        present.stream()
            .filter(Template::isCurrent)
            .map(Template::mark)
            .max(Comparator.comparing(TemplateOwnershipTag::version));
    int own = current.map(TemplateOwnershipTag::version).or(() -> last).orElse(0);
    if (own <= latest.image().version() || history.hasTakenBack(own)) {
      return true;
    }
    if (current.isPresent() && latest.releasedLater().stream().anyMatch(later -> later >= own)) {
      return false;
    }
    boolean isRestored =
        current.filter(mark -> mark.seen().journal() != stamp.journal()).isPresent();
    throw new OutdatedVersionException(
        "%s, but shows no rollback, withdrawal or deletion of %s:%d, so this host does not go back%s"
            .formatted(
                offer,
                entry.image(),
                own,
                isRestored
                    ? "; a restore of the head office may have forgotten that release, so first try 'image release %s:%d' there"
                        .formatted(entry.image(), own)
                    : ""));
  }

  private void requireCurrent(
      DecisionSequenceNumber stamp, Optional<DecisionSequenceNumber> newest, String offer)
      throws OutdatedVersionException {
    if (dropped().filter(it -> it.contains(stamp)).isPresent()) {
      throw new OutdatedVersionException(
          offer + " by a decision that --accept-older has overruled on this host");
    }
    if (newest.filter(stamp::isBefore).isPresent()) {
      throw new OutdatedVersionException(
          offer
              + (stamp.journal() == newest.get().journal()
                  ? ", but this host has seen a later decision; the site's agent is outdated or"
                      + " hostile"
                  : ", but this host has seen a later restore of the head office; the site's agent"
                      + " is outdated or hostile, or the head office's clock was wrong"));
    }
  }

  private Optional<OverruledRange> dropped() {
    return saved.flatMap(Saved::dropped);
  }

  /**
   * Returns the newest coordinator decision that this host knows of. Reads the templates' ownership
   * tags as well as the state file, because the file may be lost, and other nodes may have added
   * templates.
   */
  private Optional<DecisionSequenceNumber> newest(List<Template> present) {
    Stream<DecisionSequenceNumber> marked =
        present.stream()
            .map(template -> template.mark().seen())
            .filter(seen -> dropped().map(it -> it.upTo().isBefore(seen)).orElse(true));
    return Stream.concat(saved.map(Saved::newest).stream(), marked).max(Comparator.naturalOrder());
  }

  /**
   * Returns the range of release and rollback decisions that {@code --accept-older} discards: those
   * that this host has seen and that are newer than {@code accepted}.
   */
  private Optional<OverruledRange> overrule(
      Optional<DecisionSequenceNumber> newest, DecisionSequenceNumber accepted) {
    return Stream.concat(newest.stream(), dropped().map(OverruledRange::upTo).stream())
        .max(Comparator.naturalOrder())
        .filter(accepted::isBefore)
        .map(
            highest ->
                highest.journal() == accepted.journal()
                    ? new OverruledRange(accepted, highest)
                    : new OverruledRange(endOfJournal(accepted), endOfJournal(highest)));
  }

  private static DecisionSequenceNumber endOfJournal(DecisionSequenceNumber stamp) {
    return new DecisionSequenceNumber(stamp.journal(), Long.MAX_VALUE);
  }

  /** Records the version that has become the current template. */
  void named(int version) {
    Saved before = saved.orElseThrow();
    save(new Saved(before.image(), before.newest(), Optional.of(version), before.dropped()));
  }

  /**
   * Saves the state. A failure is only a warning, because a rollback must also work on a full disk.
   */
  private void save(Saved next) {
    if (saved.equals(Optional.of(next))) {
      return;
    }
    saved = Optional.of(next);
    try {
      Directories.createPrivate(file.path().resolveSibling(""));
      file.update(next);
    } catch (IOException e) {
      notes.warn("cannot save the last decision, so the site could undo it: " + e.getMessage());
    }
  }
}
