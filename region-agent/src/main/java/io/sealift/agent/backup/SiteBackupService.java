package io.sealift.agent.backup;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.model.QualifiedAgentId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.RecoveryKeys;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.protocol.message.AgentMessage.KeyRingSaved;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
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
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /**
   * The number of periodic checks after which the backup status is reported again, even if
   * unchanged.
   */
  private static final int QUIET_CHECKS = 30;

  private final RoleRuntime runtime;
  private final QualifiedAgentId agent;
  private final RegionKeyRing ring;
  private final PinnedRecoveryKey pin;
  private final HeadOfficeBackupReceiver held;
  private final Consumer<AgentMessage> reporter;

  private final Worker timer;

  // Only the newest pending message of each kind is kept, so a flood of messages cannot fill the
  // memory.
  private final AtomicReference<Optional<RecoveryKeys>> wanted =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<ViewMessage.BackupPiece>> piece =
      new AtomicReference<>(Optional.empty());

  private Optional<String> saveFailure = Optional.empty();
  private @Nullable BackupsChecked reported;
  private long checks;

  /**
   * Creates the service without starting it. The {@code certain} clock is used to expire old
   * backups, so it must never run ahead of the real time.
   */
  public SiteBackupService(
      QualifiedAgentId agent,
      RegionKeyRing ring,
      PinnedRecoveryKey pin,
      Consumer<AgentMessage> reporter,
      RoleRuntime runtime,
      InstantSource certain) {
    this.runtime = runtime;
    this.timer = runtime.worker("backups");
    this.agent = agent;
    this.ring = ring;
    this.pin = pin;
    this.held =
        new HeadOfficeBackupReceiver(new BackupDirectory(pin.directory()), runtime, certain);
    this.reporter = reporter;
  }

  /**
   * Starts the periodic check. Messages received before this call are dropped, because they are old
   * records of the topic.
   */
  public void start() {
    wanted.set(Optional.empty());
    piece.set(Optional.empty());
    timer.repeat(Duration.ZERO, PERIOD, this::check);
  }

  /**
   * Remembers a request for a key ring backup, or a piece of the head office's backup, for the next
   * {@link #check}. Ignores all other messages.
   */
  public void onMessage(ViewMessage message) {
    if (message instanceof ViewMessage.BackupWanted request) {
      wanted.set(Optional.of(request.recoveryKeys()));
    } else if (message instanceof ViewMessage.BackupPiece next) {
      piece.set(Optional.of(next));
    }
  }

  void check() {
    boolean isRepetition = checks++ % QUIET_CHECKS == 0;
    Optional<KeyRingBackupCopy> copy = copy();
    // Answer a backup request only if the key ring exists. If its disk is not mounted, the pinned
    // recovery key would wrongly seem to be missing.
    Optional<KeyRingSaved> saved =
        copy.flatMap(own -> wanted.getAndSet(Optional.empty()).flatMap(keys -> save(own, keys)));
    Optional<PublicRecoveryKey> pinned = Optional.empty();
    Optional<String> failure = saveFailure;
    try {
      pinned = pin.read();
      piece.getAndSet(Optional.empty()).ifPresent(held::receive);
      held.update(pinned, isRepetition);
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
            copy.map(KeyRingBackupCopy::state),
            held.newest(),
            held.receiving(),
            held.receivedBytes(),
            failure.map(UntrustedText::new));
    if (isRepetition || saved.isPresent() || !report.equals(reported)) {
      reporter.accept(report);
      reported = report;
    }
    // Send the backup last: a coordinator accepts it only if it matches the report sent above.
    saved.ifPresent(reporter);
  }

  private Optional<KeyRingBackupCopy> copy() {
    try {
      return ring.copy();
    } catch (KmsException e) {
      // Not logged here, because the key ring's monitor already reports the failure.
      return Optional.empty();
    }
  }

  private Optional<KeyRingSaved> save(KeyRingBackupCopy copy, RecoveryKeys keys) {
    saveFailure = Optional.empty();
    try {
      if (!pin.follow(keys)) {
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
