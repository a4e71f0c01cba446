package io.sealift.agent.site;

import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi.Greeting;
import io.sealift.protocol.view.HostApi.ImageSelector;
import io.sealift.protocol.view.HostApi.OfflineStatus;
import io.sealift.protocol.view.HostApi.SiteImages;
import io.sealift.security.signature.TextSigner;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Decides from the newest view what a host may do. Each method refuses with a {@link
 * RefusedException}. Safe for use by many threads.
 */
public final class HostAuthorizer {

  /**
   * While Kafka is unreachable, the site counts as offline after this long without a message from a
   * coordinator. With Kafka reachable, the timeout is longer, because coordinators may send only
   * once a minute.
   */
  private static final Duration DISCONNECTED_OFFLINE_TIMEOUT = Duration.ofSeconds(25);

  private final RegionId region;
  private final CoordinatorTimeEstimator timeEstimator;
  private final InstantSource monotonicClock;
  private final ChallengeIssuer challenges;
  private final Set<String> usedKeys = ConcurrentHashMap.newKeySet();

  private volatile Optional<SiteView> view = Optional.empty();
  private volatile Optional<AnnouncedPosition> announcedPosition = Optional.empty();
  private volatile Optional<TextSigner> signer = Optional.empty();
  private volatile Optional<Instant> joinedAt = Optional.empty();
  private volatile boolean isCaughtUp;
  private volatile BooleanSupplier isDisconnected = () -> false;

  /**
   * Creates an authorizer, which refuses all hosts until it gets a view.
   *
   * @param timeEstimator estimates the coordinators' clock
   * @param monotonicClock a monotonic clock
   */
  public HostAuthorizer(
      RegionId region, CoordinatorTimeEstimator timeEstimator, InstantSource monotonicClock) {
    this.region = region;
    this.timeEstimator = timeEstimator;
    this.monotonicClock = monotonicClock;
    this.challenges = new ChallengeIssuer(monotonicClock);
  }

  /**
   * Sets the test for an unreachable Kafka. While it is true, the site counts as offline sooner
   * after the last message from a coordinator.
   */
  public void setKafkaUnreachableCheck(BooleanSupplier isKafkaUnreachable) {
    isDisconnected = isKafkaUnreachable;
  }

  private Duration offlineTimeout() {
    return isDisconnected.getAsBoolean()
        ? DISCONNECTED_OFFLINE_TIMEOUT
        : AgentMessage.RESTING_HEARTBEAT_TIMEOUT;
  }

  public RegionId region() {
    return region;
  }

  /**
   * Returns the response to a host's first request: the agent's signed certificate hash, and a new
   * challenge that the host must sign to authenticate.
   *
   * @throws RefusedException with {@code UNAVAILABLE} if the agent has no signing key yet
   */
  public Greeting greet(String certificateSha256) {
    String signature =
        Greeting.sign(signer.orElseThrow(this::noViewException), region, certificateSha256);
    return new Greeting(
        certificateSha256,
        signature,
        challenges.issue(certificateSha256),
        offlineStatus(),
        Optional.empty());
  }

  /**
   * Returns the access key that has signed the proof. {@link #requireRights} checks its rights.
   *
   * @throws RefusedException with {@code UNAUTHENTICATED} for an invalid challenge, {@code
   *     UNKNOWN_ACCESS_KEY} for an unknown key or a wrong signature, or {@code UNAVAILABLE} without
   *     a usable view
   */
  public HostAccessKey authenticate(HostAccessKeyProof proof) {
    SiteView currentView = usableView();
    if (!challenges.isValid(proof.challenge())) {
      throw new RefusedException(
          RefusalReason.UNAUTHENTICATED, "", "the challenge has expired, or is from another agent");
    }
    HostAccessKey key =
        currentView
            .accessKey(proof.accessKeyId())
            .filter(candidate -> proof.isSignedBy(candidate, region))
            .orElseThrow(HostAuthorizer::unknownKey);
    usedKeys.add(key.accessKeyId());
    return key;
  }

  /**
   * The site's newest view, and the caller's access key with the permissions that this view gives
   * it.
   */
  record Rights(SiteView view, HostAccessKey key) {}

  Rights requireRights(HostAccessKey accessKey) {
    SiteView currentView = usableView();
    HostAccessKey key =
        currentView
            .accessKey(accessKey.accessKeyId())
            .filter(candidate -> candidate.publicKey().equals(accessKey.publicKey()))
            .orElseThrow(HostAuthorizer::unknownKey);
    if (key.expiresAt().filter(expiresAt -> !timeEstimator.now().isBefore(expiresAt)).isPresent()) {
      throw new RefusedException(
          RefusalReason.EXPIRED_ACCESS_KEY, "", ReadableTime.utc(key.expiresAt().get()));
    }
    currentView.head().maxOfflineSeconds().ifPresent(this::requireContact);
    return new Rights(currentView, key);
  }

  /**
   * Whether the site refuses all hosts, because it has a {@code --max-offline} limit and has not
   * heard from a coordinator since the agent started.
   */
  boolean awaitsCoordinator() {
    return view.flatMap(currentView -> currentView.head().maxOfflineSeconds()).isPresent()
        && (timeEstimator.timeSinceAnnouncement().isEmpty() || !isCaughtUp);
  }

  private void requireContact(long maxSeconds) {
    // After a restart, refuse hosts until a coordinator is heard, because the agent cannot know how
    // long the site was offline.
    Optional<Duration> silence = timeEstimator.timeSinceAnnouncement();
    if (silence.isEmpty() || !isCaughtUp) {
      throw RefusedException.unavailable(
          "",
          "region %s has a --max-offline limit, and has not reached the head office since its agent started"
              .formatted(region));
    }
    if (silence.get().compareTo(offlineTimeout()) > 0 && silence.get().toSeconds() >= maxSeconds) {
      throw RefusedException.unavailable(
          "",
          "region %s has not reached the head office since %s, which is longer than its --max-offline limit"
              .formatted(region, ReadableTime.utc(lastContact())));
    }
  }

  /**
   * Returns the matching images that the caller may see.
   *
   * @throws RefusedException with {@code UNKNOWN_ACCESS_KEY}, {@code EXPIRED_ACCESS_KEY}, or {@code
   *     UNAVAILABLE} without a usable view or after the offline limit
   */
  public SiteImages find(HostAccessKey accessKey, ImageSelector selector) {
    Rights rights = requireRights(accessKey);
    return new SiteImages(
        rights.view().find(rights.key(), selector),
        rights.key().transfer(),
        offlineStatus(),
        Optional.of(rights.view().findVacantNames(rights.key(), selector))
            .filter(names -> !names.isEmpty()));
  }

  /**
   * Checks that the caller may read the snapshot, and returns the snapshot's expected digest. The
   * check is cheap, so a running transfer can repeat it.
   *
   * @throws RefusedException with {@code NO_SUCH_SNAPSHOT} if the caller cannot see it, with the
   *     reason why its image is unreadable, or as {@link #find} does
   */
  public DiskDigest requireReadable(HostAccessKey accessKey, SnapshotId snapshot) {
    Rights rights = requireRights(accessKey);
    return rights.view().requireReadable(rights.key(), snapshot);
  }

  /**
   * Returns since when the site has had no contact with a coordinator, or empty if it has contact.
   * An agent that has just joined counts as having contact, because the next announcement may take
   * ten seconds.
   */
  public Optional<OfflineStatus> offlineStatus() {
    boolean hasContact =
        timeEstimator
            .timeSinceAnnouncement()
            .or(() -> joinedAt.map(at -> Duration.between(at, monotonicClock.instant())))
            .filter(silence -> silence.compareTo(offlineTimeout()) <= 0)
            .isPresent();
    return hasContact ? Optional.empty() : Optional.of(new OfflineStatus(lastContact()));
  }

  /**
   * Returns the seconds since the site lost contact with the coordinators, or 0 if it has contact.
   */
  public long secondsOffline() {
    return offlineStatus()
        .map(status -> Duration.between(status.since(), timeEstimator.now()).toSeconds())
        .orElse(0L);
  }

  private Instant lastContact() {
    return timeEstimator.estimate().heardAt().truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * The refusal for an unknown access key. It is also used for a wrong signature, so that a caller
   * cannot learn which access keys exist.
   */
  private static RefusedException unknownKey() {
    return new RefusedException(RefusalReason.UNKNOWN_ACCESS_KEY, "");
  }

  private SiteView usableView() {

    return view.orElseThrow(this::noViewException);
  }

  private RefusedException noViewException() {
    return RefusedException.unavailable(
        "",
        "region %s has not received its images and access keys from the head office yet"
            .formatted(region));
  }

  Optional<SiteView> view() {
    return view;
  }

  CoordinatorTimeEstimator timeEstimator() {
    return timeEstimator;
  }

  void setView(SiteView currentView) {
    view = Optional.of(currentView);
  }

  void setSigner(TextSigner persistentSigner) {
    signer = Optional.of(persistentSigner);
  }

  void markJoined() {
    joinedAt = Optional.of(monotonicClock.instant());
  }

  boolean hasJoined() {
    return joinedAt.isPresent();
  }

  void markCaughtUp() {
    isCaughtUp = true;
  }

  /**
   * Removes and returns the ids of recently used access keys, as many as fit into one report to the
   * coordinators.
   */
  List<String> takeUsedKeys() {
    List<String> keyIds =
        usedKeys.stream().limit(AgentMessage.ViewApplied.MAX_ACCESS_KEYS).toList();
    keyIds.forEach(usedKeys::remove);
    return keyIds;
  }

  /** Records how far a restored journal is ahead of the view. This changes no host's rights. */
  void setAnnouncedPosition(Optional<AnnouncedPosition> position) {
    announcedPosition = position;
  }

  Optional<AnnouncedPosition> announcedPosition() {
    return announcedPosition;
  }
}
