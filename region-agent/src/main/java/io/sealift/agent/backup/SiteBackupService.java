package io.sealift.agent.backup;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.model.QualifiedAgentId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.protocol.message.AgentMessage.KeyRingSaved;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the state of the site's backups, and answers the coordinator's messages about them. It
 * remembers nothing about earlier backups, so a restored head office simply asks again. Runs on its
 * own thread; any thread may call {@link #onMessage}.
 */
public final class SiteBackupService implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /**
   * The number of periodic checks after which the backup status is reported again, even if
   * unchanged.
   */
  private static final int CHECKS_BETWEEN_REPORTS = 30;

  private final RoleRuntime runtime;
  private final QualifiedAgentId agent;
  private final RegionKeyRing ring;
  private final PinnedRecoveryKey pinnedKey;
  private final HeadOfficeBackupReceiver receiver;
  private final Consumer<AgentMessage> reporter;

  private final Worker timer;

  // Only the newest pending message of each kind is kept, so a flood of messages cannot fill the
  // memory.
  private final AtomicReference<Optional<RecoveryKeys>> pendingRequest =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<SiteMessage.BackupPiece>> pendingPiece =
      new AtomicReference<>(Optional.empty());

  private volatile Optional<String> keptElsewhere = Optional.empty();
  private Optional<String> saveFailure = Optional.empty();
  private @Nullable BackupsChecked lastReport;
  private long checkCount;

  /**
   * Creates the service without starting it. The {@code lowerBoundClock} clock is used to expire
   * old backups, so it must never run ahead of the real time.
   */
  public SiteBackupService(
      QualifiedAgentId agent,
      RegionKeyRing ring,
      PinnedRecoveryKey pinnedKey,
      Consumer<AgentMessage> reporter,
      RoleRuntime runtime,
      InstantSource lowerBoundClock) {
    this.runtime = runtime;
    this.timer = runtime.worker("backups");
    this.agent = agent;
    this.ring = ring;
    this.pinnedKey = pinnedKey;
    this.receiver =
        new HeadOfficeBackupReceiver(
            new BackupDirectory(pinnedKey.directory()), runtime, lowerBoundClock);
    this.reporter = reporter;
  }

  /**
   * Starts the periodic check. Messages received before this call are dropped, because they are old
   * records of the topic.
   */
  public void start() {
    pendingRequest.set(Optional.empty());
    pendingPiece.set(Optional.empty());
    keptElsewhere = Optional.empty();
    timer.repeat(Duration.ZERO, CHECK_INTERVAL, this::check);
  }

  /**
   * Remembers a request for a key ring backup, or a piece of the head office's backup, for the next
   * {@link #check}. Ignores all other messages.
   */
  public void onMessage(SiteMessage message) {
    if (message instanceof SiteMessage.BackupWanted request) {
      if (request.keptElsewhere().isPresent()) {
        keptElsewhere = request.keptElsewhere();
      } else {
        pendingRequest.set(Optional.of(request.recoveryKeys()));
      }
    } else if (message instanceof SiteMessage.BackupPiece piece) {
      pendingPiece.set(Optional.of(piece));
    }
  }

  void check() {
    boolean isPeriodicReport = checkCount++ % CHECKS_BETWEEN_REPORTS == 0;
    Optional<KeyRingBackupCopy> copy = copyKeyRing();
    // Answer a backup request only if the key ring exists. If its disk is not mounted, the pinned
    // recovery key would wrongly seem to be missing.
    Optional<KeyRingSaved> saved =
        copy.flatMap(ringCopy ->
            pendingRequest
                .getAndSet(Optional.empty())
                .flatMap(keys -> backUpKeyRing(ringCopy, keys)));
    Optional<PublicRecoveryKey> pinned = Optional.empty();
    Optional<String> failure = saveFailure;
    try {
      pinned = pinnedKey.read();
      pendingPiece.getAndSet(Optional.empty()).ifPresent(receiver::receive);
      receiver.update(pinned, isPeriodicReport);
    } catch (IOException e) {
      failure =
          failure.or(
              () -> Optional.of("cannot keep the head office's backup: " + Directories.reason(e)));
    }
    BackupsChecked report =
        new BackupsChecked(
            agent.agentId(),
            agent.region(),
            runtime.bootId(),
            pinned.map(PublicRecoveryKey::fingerprint),
            copy.map(KeyRingBackupCopy::fileHash),
            receiver.newestBackup(),
            receiver.receivingId(),
            receiver.receivedBytes(),
            failure.map(UntrustedText::new),
            copy.isPresent() && wantsReceipt());
    if (isPeriodicReport || saved.isPresent() || !report.equals(lastReport)) {
      reporter.accept(report);
      lastReport = report;
    }
    // Send the backup last: a coordinator accepts it only if it matches the report sent above.
    saved.ifPresent(reporter);
  }

  private boolean wantsReceipt() {
    try {
      return ring.allowTpmBinding(keptElsewhere);
    } catch (IOException | KmsException e) {
      // The password stays in its file, and the next check tries again.
      return true;
    }
  }

  private Optional<KeyRingBackupCopy> copyKeyRing() {
    try {
      return ring.copy();
    } catch (KmsException e) {
      // Not logged here, because the key ring's monitor already reports the failure.
      return Optional.empty();
    }
  }

  private Optional<KeyRingSaved> backUpKeyRing(KeyRingBackupCopy copy, RecoveryKeys keys) {
    saveFailure = Optional.empty();
    try {
      if (!pinnedKey.follow(keys)) {
        return Optional.empty();
      }
      byte[] file = copy.sealTo(keys.current(), runtime.instant().truncatedTo(ChronoUnit.SECONDS));
      if (file.length > KeyRingSaved.MAX_BYTES) {
        throw new IOException(
            "it needs more than %d KiB; delete unused keys"
                .formatted(KeyRingSaved.MAX_BYTES >> 10));
      }
      return Optional.of(
          new KeyRingSaved(
              agent.agentId(), agent.region(), Base64.getEncoder().encodeToString(file)));
    } catch (IOException e) {
      saveFailure = Optional.of("cannot back up the key ring: " + Directories.reason(e));
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
