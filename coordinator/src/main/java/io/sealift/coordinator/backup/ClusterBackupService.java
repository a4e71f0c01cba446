package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Automatically keeps the backups of all machines up to date. A background thread periodically
 * reconciles the backup files with the cluster state, so it also catches up after a restart, a
 * restore or a lost message. Thread-safe.
 */
public final class ClusterBackupService implements AutoCloseable {

  private static final Duration STEP = Duration.ofMillis(500);

  /** While nothing changes, the backups are checked once per this many {@link #STEP} intervals. */
  private static final int QUIET_STEPS = 10;

  /** The grace period before an outdated or unsent backup is reported as a problem. */
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  /** How long a manually requested backup waits for the sites' key ring backups. */
  private static final Duration RING_TIMEOUT = Duration.ofSeconds(15);

  private static final int REMEMBERED_BOOTS = 100;

  /**
   * The channel for backup messages to the sites.
   *
   * @param owner whether this coordinator owns the engine. Only the owner sends its backups
   * @param sender sends a message to a region, without a guarantee of delivery
   */
  public record SiteChannel(
      BooleanSupplier owner,
      Predicate<RegionId> online,
      BiConsumer<RegionId, ViewMessage> sender) {}

  private final CoordinatorDataDirectory files;
  private final ClusterStateReplica view;
  private final RoleRuntime runtime;
  private final InstantSource steady;
  private final HeadOfficeBackupScheduler own;
  private final Optional<BackupDirectoryMirror> copy;
  private final Worker thread;
  private final Map<Region, SiteBackupSynchronizer> exchanges = new ConcurrentHashMap<>();
  private final Map<String, Instant> lagsSince = new ConcurrentHashMap<>();
  private final AtomicBoolean hasNews = new AtomicBoolean();
  private final AtomicLong requested = new AtomicLong();
  private volatile BackupRoundResult facts = BackupRoundResult.NONE;
  private volatile long finished;
  private volatile Instant roundBegunAt = Instant.MAX;

  // The following fields are confined to the background thread that calls runRound.
  private final BackupRotation rotation = new BackupRotation();
  private long begun;
  private Instant begunAt = Instant.MIN;
  private Set<String> ownBoots = Set.of();
  private long steps;

  /**
   * Creates the service without starting it. {@code directory} gets a copy of each backup of the
   * head office.
   */
  public ClusterBackupService(
      CoordinatorDataDirectory files,
      Optional<Path> directory,
      BackupSource source,
      ClusterStateReplica view,
      RoleRuntime runtime) {
    this.files = files;
    this.view = view;
    this.runtime = runtime;
    this.steady = runtime.monotonic();
    this.thread = runtime.worker("backups");
    this.own = new HeadOfficeBackupScheduler(files, source, view, steady);
    this.copy = directory.map(path -> new BackupDirectoryMirror(path, runtime));
  }

  public void start(SiteChannel sites) {
    thread.repeat(
        Duration.ZERO,
        STEP,
        () -> {
          if (steps++ % QUIET_STEPS == 0
              || hasNews.getAndSet(false)
              || finished < requested.get()) {
            runRound(sites);
          }
        });
  }

  /** Handles an agent's backup messages, and ignores all other messages. */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.BackupsChecked
        || message instanceof AgentMessage.KeyRingSaved) {
      view.read(state -> Region.active(state, message.region()))
          .ifPresent(region -> exchange(region).onAgentMessage(message));
      hasNews.set(true);
    }
  }

  /** Returns the object that exchanges backups with the region's current machine, or creates it. */
  private SiteBackupSynchronizer exchange(Region region) {
    return exchanges.computeIfAbsent(region, any -> new SiteBackupSynchronizer(region, files));
  }

  /** Asks for new backups of all machines, and returns at once. */
  public void request() {
    requested.incrementAndGet();
  }

  /**
   * Creates and sends all backups that are due. Call this directly only if {@link #start} is not
   * used, and always from the same thread.
   */
  public void runRound(SiteChannel sites) throws InterruptedException {
    BackupClockReadings time = time();
    roundBegunAt = time.steady();
    boolean isForced = begun == finished && begun < requested.get();
    if (isForced) {
      begun = requested.get();
      begunAt = time.steady();
    }
    try {
      Optional<String> incomplete = view.incomplete();
      if (incomplete.isPresent()) {
        // Make no backup while journal records are unreadable, because it could lack a key ring.
        end(facts.failed(incomplete.get()), time, true);
        return;
      }
      Optional<PublicRecoveryKeyFile> recovery = PublicRecoveryKeyFile.read(files);
      Map<SiteBackupSynchronizer, RegionBackupStatus> regions = receive(sites, time);
      if (recovery.isEmpty()) {
        end(BackupRoundResult.withoutKey(List.copyOf(regions.values())), time, true);
        return;
      }
      regions.forEach(
          (exchange, region) ->
              exchange
                  .request(region, recovery.get().keys(), isForced, time)
                  .ifPresent(message -> sites.sender().accept(region.id(), message)));
      saveAndSend(recovery.get(), regions, sites, time);
    } catch (IOException e) {
      end(facts.failed(Directories.reason(e)), time, true);
    } finally {
      roundBegunAt = Instant.MAX;
    }
  }

  private Map<SiteBackupSynchronizer, RegionBackupStatus> receive(
      SiteChannel sites, BackupClockReadings time) throws IOException {
    List<Region> active =
        view.read(
            state ->
                state.all(Region.class, Region.KIND).stream()
                    .filter(one -> !one.isRemoved())
                    .toList());
    exchanges.keySet().retainAll(active);
    Map<SiteBackupSynchronizer, RegionBackupStatus> regions = new LinkedHashMap<>();
    for (Region region : active) {
      RegionId id = region.region();
      SiteBackupSynchronizer exchange = exchange(region);
      regions.put(
          exchange,
          exchange.update(
              view.read(state -> KeyRingRecord.of(state, id)).ringId(),
              view.read(state -> BackupSigners.of(state, id)),
              ownBoots(),
              sites.online().test(id),
              time));
    }
    return regions;
  }

  /** Returns this machine's recent boot ids. An agent that reports one runs on this machine. */
  private Set<String> ownBoots() throws IOException {
    if (ownBoots.isEmpty()) {
      Path file = files.backups().resolve("boot-ids");
      List<String> earlier =
          Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
      List<String> all =
          Stream.concat(Stream.of(runtime.bootId()), earlier.stream())
              .distinct()
              .limit(REMEMBERED_BOOTS)
              .toList();
      if (!all.equals(earlier)) {
        try {
          Directories.createMissingPrivate(files.backups());
          AtomicFile.writePrivate(file, String.join("\n", all));
        } catch (IOException e) {
          // Ignore the failure, so that old backups are still deleted when the disk is full. The
          // next call tries to write the file again.
          return Set.copyOf(all);
        }
      }
      ownBoots = Set.copyOf(all);
    }
    return ownBoots;
  }

  private void saveAndSend(
      PublicRecoveryKeyFile recovery,
      Map<SiteBackupSynchronizer, RegionBackupStatus> exchanged,
      SiteChannel sites,
      BackupClockReadings time)
      throws IOException, InterruptedException {
    List<RegionBackupStatus> regions = List.copyOf(exchanged.values());
    boolean isForced =
        finished < begun
            && (exchanged.keySet().stream().noneMatch(SiteBackupSynchronizer::isAsked)
                || begunAt.plus(RING_TIMEOUT).isBefore(time.steady()));
    own.update(recovery, regions, isForced, sites.owner().getAsBoolean(), time);
    PublicRecoveryKey key = recovery.keys().current();
    List<StoredBackup> stored = own.list(key);
    // Send nothing before a restore is confirmed, because the sites may hold newer backups.
    boolean isConfirmed = view.read(Restore::of).map(Restore::confirmed).orElse(true);
    boolean maySend = isConfirmed && sites.owner().getAsBoolean();
    Set<RegionId> recipients = maySend ? rotation.recipients(stored, regions, key, time) : Set.of();
    for (Map.Entry<SiteBackupSynchronizer, RegionBackupStatus> site : exchanged.entrySet()) {
      RegionBackupStatus region = site.getValue();
      if (region.isOnline()) {
        site.getKey()
            .nextPiece(region, recipients.contains(region.id()) ? stored : List.of(), time)
            .ifPresent(piece -> sites.sender().accept(region.id(), piece));
      }
    }
    joinKeyRings().expire(time.now());
    Optional<BackupDirectoryMirror.Result> copied =
        isConfirmed && !stored.isEmpty()
            ? copy.map(directory -> directory.update(stored.get(0), time))
            : Optional.empty();
    end(
        new BackupRoundResult(
            Optional.of(recovery),
            stored,
            own.isCurrent(),
            own.failure(),
            copied,
            copied.filter(BackupDirectoryMirror.Result::isElsewhere).isPresent()
                ? Optional.empty()
                : own.excess(stored),
            regions),
        time,
        isForced);
  }

  private void end(BackupRoundResult found, BackupClockReadings time, boolean answersRequest) {
    List<String> lagging =
        found.machines(time).stream()
            .filter(BackupRoundResult::lags)
            .map(MachineBackupJson::machine)
            .toList();
    lagging.forEach(machine -> lagsSince.putIfAbsent(machine, time.steady()));
    facts = found;
    lagsSince.keySet().retainAll(lagging);
    if (answersRequest) {
      finished = begun;
    }
  }

  private BackupClockReadings time() {
    Instant now = runtime.instant();
    Instant confirmed = view.read(state -> ClockReading.confirmed(state, now));
    return new BackupClockReadings(
        now, steady.instant(), confirmed.isBefore(now) ? confirmed : now);
  }

  /** Returns each machine's cached backup status. It is empty until the first backup check. */
  public BackupApi.BackupsJson status() {
    boolean isRunning = finished < requested.get();
    BackupClockReadings time = time();
    boolean hangs = roundBegunAt.isBefore(time.steady().minus(PATIENCE));
    BackupRoundResult last = hangs ? facts.failed("its disk or Kafka does not answer") : facts;
    List<MachineBackupJson> machines =
        last.equals(BackupRoundResult.NONE)
            ? List.of()
            : last.machines(time).stream()
                .map(machine -> isPending(machine, time) ? machine.pending() : machine)
                .toList();
    return new BackupApi.BackupsJson(
        last.recovery().map(file -> file.keys().current().fingerprint()),
        last.recovery().flatMap(PublicRecoveryKeyFile::checkedAt),
        isRunning,
        machines);
  }

  private boolean isPending(MachineBackupJson machine, BackupClockReadings time) {
    return BackupRoundResult.lags(machine)
        && lagsSince
            .getOrDefault(machine.machine(), Instant.MIN)
            .plus(PATIENCE)
            .isAfter(time.steady());
  }

  /** Whether the region's agent runs on this coordinator's machine, as of its last report. */
  public boolean isLocal(RegionId region) {
    return facts.regions().stream().anyMatch(one -> one.id().equals(region) && one.isLocal());
  }

  /** Whether backups exist, but neither a branch nor a directory can take them off this machine. */
  public boolean hasNoOtherPlace() {
    return facts.hasNoOtherPlace();
  }

  /** Whether the head office's newest backup only needs to be sent to a remote site. */
  public boolean isReadyForBranches() {
    return facts.isReadyForBranches();
  }

  /** The size in bytes of the newest backup, or 0 if it does not depend on the branches. */
  public long bytesForBranches() {
    return facts.bytesForBranches();
  }

  /** The backup files that the last periodic check found. */
  public List<BackupApi.BackupFileJson> files() {
    return facts.files();
  }

  public Optional<SealedBackup> find(String backupId) {
    return facts.find(backupId);
  }

  /**
   * Reads the public recovery key's file. It is not cached, because local commands can change it.
   *
   * @throws RefusedException with {@code CONFLICT} if it cannot be read
   */
  public Optional<PublicRecoveryKeyFile> recovery() {
    try {
      return PublicRecoveryKeyFile.read(files);
    } catch (IOException e) {
      throw RefusedException.conflict("recoveryKey", Directories.reason(e));
    }
  }

  /**
   * Updates the public recovery key's file. {@code change} gets the current content, and may throw.
   *
   * @throws RefusedException with {@code CONFLICT} if the file cannot be read or written
   */
  public synchronized void changeRecovery(
      Function<Optional<PublicRecoveryKeyFile>, PublicRecoveryKeyFile> change) {
    try {
      PublicRecoveryKeyFile changed = change.apply(recovery());
      changed.write(files);
      end(facts.withRecovery(Optional.of(changed)), time(), false);
      hasNews.set(true);
    } catch (IOException e) {
      throw RefusedException.conflict("recoveryKey", Directories.reason(e));
    }
  }

  public JoinKeyRingStore joinKeyRings() {
    return new JoinKeyRingStore(files.backups().resolve("joining"));
  }

  @Override
  public void close() {
    thread.close();
    copy.ifPresent(BackupDirectoryMirror::close);
  }
}
