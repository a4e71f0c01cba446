package io.sealift.system.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.RestFailure;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SiteImage;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.network.SiteCalls;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that a head office that goes back in time learns again what its branches know. It asks the
 * branches as a host would, so it does not depend on the proofs that it tests.
 */
public final class SiteKnowledge {
  private static final int RESTORE_GAP = 1_000;

  /**
   * Something that a branch knew when the head office went back, and that the journal must show
   * again.
   */
  private record Fact(RegionId witness, String text, Predicate<ClusterState> isInJournal) {}

  private record UsedNumber(RegionId witness, VersionId version, Optional<ImageDigest> digest) {}

  private record AcceptedKey(RegionId witness, AccessKey key) {}

  private final SimulatedCluster cluster;
  private final JoinedMachines machines;
  private final List<Fact> missing = new ArrayList<>();
  private final List<UsedNumber> numbers = new ArrayList<>();
  private final List<UsedNumber> reused = new ArrayList<>();
  private final List<AcceptedKey> keys = new ArrayList<>();
  private boolean isBack = true;
  private OptionalLong unawareJournal = OptionalLong.empty();

  SiteKnowledge(SimulatedCluster cluster, JoinedMachines machines) {
    this.cluster = cluster;
    this.machines = machines;
  }

  /** Returns the images that the site shows to this key, or throws its refusal. */
  public List<SiteImage> ask(SimulatedSite site, AccessKey key)
      throws IOException, InterruptedException {
    SimulatedProcess host = cluster.simulation().start(site.machine(), "host");
    try {
      return new SiteCalls(cluster.network(), host, site.machine())
              .findImages(
                  key, site.region(), new HostApi.ImageSelector(Optional.empty(), Optional.empty()))
              .images()
              .stream()
              .map(signed -> SiteImage.parse(signed.text()).orElseThrow())
              .toList();
    } finally {
      host.kill();
    }
  }

  /** Whether the site accepts this key; empty if it cannot answer. */
  public Optional<Boolean> accepts(SimulatedSite site, AccessKey key) throws InterruptedException {
    try {
      ask(site, key);
      return Optional.of(true);
    } catch (IOException e) {
      return e instanceof RestFailure refusal
              && refusal.status() == HttpURLConnection.HTTP_UNAUTHORIZED
          ? Optional.of(false)
          : Optional.empty();
    }
  }

  /**
   * Call this before a key is disabled. Only a site that accepts it now shows by a later refusal
   * that it has learned of that.
   */
  public void watch(AccessKey key) throws InterruptedException {
    for (SimulatedSite site : cluster.sites()) {
      if (accepts(site, key).orElse(false)) {
        keys.add(new AcceptedKey(site.region(), key));
      }
    }
  }

  /** Records what the branch knows. The head office is down, and still has its newest journal. */
  void record(SimulatedSite branch) throws InterruptedException {
    isBack = false;
    ClusterState state = cluster.office().state();
    RegionId region = branch.region();
    // Until the comparison, the journal may list images that were deleted after its backup.
    if (!Restore.awaitsComparison(state, region) && !isUnaware(state)) {
      for (Image image : state.all(Image.class, Image.KIND)) {
        if (image.region().equals(region) && image.status() == ImageStatus.AVAILABLE) {
          Optional<ImageDigest> digest = image.digest(state);
          missing.add(
              new Fact(
                  region,
                  "it stores " + image.version(),
                  later ->
                      withDigest(later, digest)
                          .anyMatch(found ->
                              found.region().equals(region)
                                  && found.status() == ImageStatus.AVAILABLE)));
        }
      }
    }
    for (AcceptedKey accepted : keys) {
      String id = accepted.key().id();
      if (accepted.witness().equals(region)
          && state.accessKeys().ownerOf(id).isPresent()
          && isRevoked(state, id)
          && !accepts(branch, accepted.key()).orElse(true)) {
        missing.add(
            new Fact(
                region, "access key %s is disabled".formatted(id), later -> isRevoked(later, id)));
      }
    }
    for (SiteImage siteImage : viewOf(branch)) {
      ImageJson image = siteImage.image();
      VersionId version = new ImageNameId(image.owner(), image.name()).version(image.version());
      if (image.status() == ImageStatus.AVAILABLE) {
        numbers.add(new UsedNumber(region, version, image.digest()));
      }
      Predicate<ClusterState> isWithdrawn =
          later ->
              image
                  .build()
                  .flatMap(build ->
                      ImageNameRecord.of(later, version.nameId()).withdrawnAs(build).findAny())
                  .isPresent();
      if (siteImage.state() == VersionJson.VersionState.WITHDRAWN && isWithdrawn.test(state)) {
        missing.add(new Fact(region, version + " is withdrawn", isWithdrawn));
      }
    }
  }

  private List<SiteImage> viewOf(SimulatedSite branch) throws InterruptedException {
    try {
      return ask(branch, machines.login(branch.region()).orElseThrow());
    } catch (IOException e) {
      return List.of(); // A site that is down shows nothing.
    }
  }

  /**
   * Starts the checks.
   *
   * @param isAware false for old files, because only a site can reveal their age
   */
  void journalWentBack(boolean isAware) {
    isBack = true;
    unawareJournal =
        isAware
            ? OptionalLong.empty()
            : OptionalLong.of(JournalRevision.journalEpoch(cluster.office().state()));
    noteEarlierReuse(cluster.office().state());
    check();
  }

  /**
   * A backup may come from a journal that was given up, and in which a number had other content.
   * The restore has then assigned no number.
   */
  private void noteEarlierReuse(ClusterState restored) {
    for (Image image : restored.all(Image.class, Image.KIND)) {
      for (UsedNumber used : numbers) {
        if (used.version().equals(image.version())
            && !used.digest().equals(image.digest(restored))) {
          reused.add(new UsedNumber(used.witness(), used.version(), image.digest(restored)));
        }
      }
    }
  }

  private boolean isUnaware(ClusterState state) {
    return unawareJournal.equals(OptionalLong.of(JournalRevision.journalEpoch(state)));
  }

  /** A machine takes its knowledge with it. */
  void forget(RegionId region) {
    missing.removeIf(fact -> fact.witness().equals(region));
    numbers.removeIf(used -> used.witness().equals(region));
    keys.removeIf(key -> key.witness().equals(region));
  }

  /** Must run after each transaction, because a user may undo a fact as soon as it is back. */
  public void check() {
    if (!isBack) {
      return;
    }
    ClusterState state = cluster.office().state();
    missing.removeIf(fact -> fact.isInJournal().test(state));
    for (UsedNumber used : List.copyOf(numbers)) {
      List<Optional<ImageDigest>> others =
          state.all(Image.class, Image.KIND).stream()
              .filter(image -> image.version().equals(used.version()))
              .map(image -> image.digest(state))
              .filter(digest -> digest.isPresent() && !digest.equals(used.digest()))
              .filter(digest -> !hadNumberBefore(used.version(), digest))
              .toList();
      if (!others.isEmpty()) {
        assertThat(mayReuse(state, used))
            .withFailMessage("%s has other content than %s knows", used.version(), used.witness())
            .isTrue();
        numbers.remove(used);
        reused.add(used);
        others.forEach(
            digest -> reused.add(new UsedNumber(used.witness(), used.version(), digest)));
      }
    }
    // The transaction that notices the loss may also contain earlier decisions.
    if (!isUnaware(state)) {
      unawareJournal = OptionalLong.empty();
    }
  }

  /**
   * After an allowed reuse, two sites can store different content under one number. If the journal
   * goes back again, it may find either content first. That is not a second reuse.
   */
  private boolean hadNumberBefore(VersionId version, Optional<ImageDigest> digest) {
    return reused.stream()
        .anyMatch(used -> used.version().equals(version) && used.digest().equals(digest));
  }

  /**
   * The documented limits: the loss is not noticed yet, or a silent site has a number beyond the
   * gap.
   */
  private boolean mayReuse(ClusterState state, UsedNumber used) {
    return unawareJournal.isPresent()
        || (Restore.awaitsComparison(state, used.witness())
            && used.version().number()
                > Restore.of(state).orElseThrow().highestVersion() + RESTORE_GAP);
  }

  /** Describes the facts that the journal has not shown since it went back. */
  public List<String> missing() {
    return missing.stream()
        .map(fact ->
            "the head office has forgotten what %s knew: %s".formatted(fact.witness(), fact.text()))
        .toList();
  }

  private static Stream<Image> withDigest(ClusterState state, Optional<ImageDigest> digest) {
    return state.all(Image.class, Image.KIND).stream()
        .filter(image -> image.digest(state).equals(digest));
  }

  private static boolean isRevoked(ClusterState state, String id) {
    return state.find(SuspendedRight.AccessKey.key(id)).isEmpty()
        && state
            .accessKeys()
            .ownerOf(id)
            .flatMap(state::account)
            .flatMap(account -> account.accessKey(id))
            .filter(Account.StoredAccessKey::enabled)
            .isEmpty();
  }
}
