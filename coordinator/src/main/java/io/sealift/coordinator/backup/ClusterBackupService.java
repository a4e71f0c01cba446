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
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.recovery.PublicRecoveryKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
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

  private static final Duration TICK_INTERVAL = Duration.ofMillis(500);

  /**
   * While nothing changes, the backups are checked once per this many {@link #TICK_INTERVAL}
   * intervals.
   */
  private static final int IDLE_TICKS_PER_ROUND = 10;

  /** The grace period before an outdated or unsent backup is reported as a problem. */
  private static final Duration LAG_GRACE_PERIOD = Duration.ofMinutes(30);

  /** How long a manually requested backup waits for the sites' key ring backups. */
  private static final Duration KEY_RING_TIMEOUT = Duration.ofSeconds(15);

  /** The time after its start in which a coordinator reads the sites' latest reports. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(10);

  private static final int MAX_BOOT_IDS = 100;

  /**
   * The channel for backup messages to the sites.
   *
   * @param owner whether this coordinator owns the engine. Only the owner sends its backups
   * @param sender sends a message to a region, without a guarantee of delivery
   */
  public record SiteChannel(
      BooleanSupplier owner,
      Predicate<RegionId> online,
      BiConsumer<RegionId, SiteMessage> sender) {}

  private final CoordinatorDataDirectory dataDirectory;
  private final SecretRecoveryKeyFile secretKeyFile;
  private final ClusterStateReplica replica;
  private final RoleRuntime runtime;
  private final InstantSource monotonicClock;
  private final HeadOfficeBackupScheduler scheduler;
  private final Optional<BackupDirectoryMirror> mirror;
  private final Worker worker;
  private final Map<Region, SiteBackupSynchronizer> synchronizers = new ConcurrentHashMap<>();
  private final Map<String, Instant> laggingSince = new ConcurrentHashMap<>();
  private boolean wasConfirmed = true;
  private final AtomicBoolean hasChanges = new AtomicBoolean();
  private final AtomicLong requestCount = new AtomicLong();
  private volatile BackupRoundResult result = BackupRoundResult.NONE;
  private volatile long finishedRequest;
  private volatile Instant roundStartedAt = Instant.MAX;

  // The following fields are confined to the background thread that calls runRound.
  private final BackupRotation rotation = new BackupRotation();
  private long startedRequest;
  private Instant requestStartedAt = Instant.MIN;
  private Set<String> localBootIds = Set.of();
  private long ticks;
  private Optional<Instant> firstRoundAt = Optional.empty();

  /**
   * Creates the service without starting it. {@code directory} gets a copy of each backup of the
   * head office.
   */
  public ClusterBackupService(
      CoordinatorDataDirectory dataDirectory,
      Optional<Path> directory,
      BackupSource source,
      ClusterStateReplica replica,
      RoleRuntime runtime) {
    this.dataDirectory = dataDirectory;
    this.secretKeyFile = new SecretRecoveryKeyFile(dataDirectory);
    this.replica = replica;
    this.runtime = runtime;
    this.monotonicClock = runtime.monotonic();
    this.worker = runtime.worker("backups");
    this.scheduler = new HeadOfficeBackupScheduler(dataDirectory, source, replica, monotonicClock);
    this.mirror = directory.map(path -> new BackupDirectoryMirror(path, runtime));
  }

  public void start(SiteChannel sites) {
    worker.repeat(
        Duration.ZERO,
        TICK_INTERVAL,
        () -> {
          if (ticks++ % IDLE_TICKS_PER_ROUND == 0
              || hasChanges.getAndSet(false)
              || finishedRequest < requestCount.get()) {
            runRound(sites);
          }
        });
  }

  /** Handles an agent's backup messages, and ignores all other messages. */
  public void onAgentMessage(AgentMessage message) {
    if (message instanceof AgentMessage.BackupsChecked
        || message instanceof AgentMessage.KeyRingSaved) {
      replica
          .read(state -> Region.active(state, message.region()))
          .ifPresent(region -> synchronizerFor(region).onAgentMessage(message));
      hasChanges.set(true);
    }
  }

  /** Returns the object that exchanges backups with the region's current machine, or creates it. */
  private SiteBackupSynchronizer synchronizerFor(Region region) {
    return synchronizers.computeIfAbsent(
        region, ignored -> new SiteBackupSynchronizer(region, dataDirectory));
  }

  /** Asks for new backups of all machines, and returns at once. */
  public void requestBackup() {
    requestCount.incrementAndGet();
  }

  /**
   * Creates and sends all backups that are due. Call this directly only if {@link #start} is not
   * used, and always from the same thread.
   */
  public void runRound(SiteChannel sites) throws InterruptedException {
    BackupClockReadings clock = readClocks();
    roundStartedAt = clock.monotonic();
    firstRoundAt = firstRoundAt.or(() -> Optional.of(clock.monotonic()));
    boolean isForced = startedRequest == finishedRequest && startedRequest < requestCount.get();
    if (isForced) {
      startedRequest = requestCount.get();
      requestStartedAt = clock.monotonic();
    }
    try {
      Optional<String> incomplete = replica.incomplete();
      if (incomplete.isPresent()) {
        // Make no backup while journal records are unreadable, because it could lack a key ring.
        finishRound(result.failed(incomplete.get()), clock, true);
        return;
      }
      Map<SiteBackupSynchronizer, RegionBackupStatus> regions = updateRegions(sites, clock);
      if (sites.owner().getAsBoolean() && sitesKnowNoKey(regions.values(), clock)) {
        createFirstKey();
      }
      Optional<PublicRecoveryKeyFile> recovery = PublicRecoveryKeyFile.read(dataDirectory);
      if (recovery.isEmpty()) {
        finishRound(BackupRoundResult.withoutKey(List.copyOf(regions.values())), clock, true);
        return;
      }
      regions.forEach((synchronizer, region) ->
          synchronizer
              .requestIfDue(region, recovery.get().keys(), isForced, clock)
              .ifPresent(message -> sites.sender().accept(region.id(), message)));
      saveAndSend(recovery.get(), regions, sites, clock);
      regions.forEach((synchronizer, region) ->
          synchronizer
              .receiptIfDue(
                  region,
                  recovery.get().keys(),
                  () -> result.mayBindPassword(region, secretKeyFile.waiting().isPresent(), clock),
                  clock)
              .ifPresent(message -> sites.sender().accept(region.id(), message)));
    } catch (IOException e) {
      finishRound(result.failed(Directories.reason(e)), clock, true);
    } finally {
      roundStartedAt = Instant.MAX;
    }
  }

  /** Synchronized with {@link #changeRecovery}, which can also set the first key. */
  private synchronized void createFirstKey() throws IOException {
    secretKeyFile.createFirst();
  }

  /**
   * Whether the sites show that the cluster has no recovery key. A missing file does not show it:
   * the file may be lost, or in the directory of another coordinator, and the sites would refuse a
   * second key. A site that cannot read its key ring shows nothing, as its disk may be unmounted.
   */
  private boolean sitesKnowNoKey(
      Collection<RegionBackupStatus> regions, BackupClockReadings clock) {
    if (regions.stream()
        .flatMap(region -> region.report().stream())
        .anyMatch(report -> report.recoveryKey().isPresent())) {
      return false;
    }
    return regions.stream().allMatch(region -> region.ringId().isEmpty())
        || (!clock.monotonic().isBefore(firstRoundAt.orElseThrow().plus(REPORT_DELAY))
            && regions.stream()
                .anyMatch(region ->
                    region.isOnline()
                        && region.report().flatMap(BackupsChecked::keyRing).isPresent()));
  }

  private Map<SiteBackupSynchronizer, RegionBackupStatus> updateRegions(
      SiteChannel sites, BackupClockReadings clock) throws IOException {
    List<Region> active =
        replica.read(state ->
            state.all(Region.class, Region.KIND).stream()
                .filter(region -> !region.isRemoved())
                .toList());
    synchronizers.keySet().retainAll(active);
    Map<SiteBackupSynchronizer, RegionBackupStatus> regions = new LinkedHashMap<>();
    for (Region region : active) {
      RegionId id = region.region();
      SiteBackupSynchronizer synchronizer = synchronizerFor(region);
      regions.put(
          synchronizer,
          synchronizer.update(
              replica.read(state -> KeyRingRecord.of(state, id)).ringId(),
              replica.read(state -> BackupSigners.of(state, id)),
              localBootIds(),
              sites.online().test(id),
              clock));
    }
    return regions;
  }

  /** Returns this machine's recent boot ids. An agent that reports one runs on this machine. */
  private Set<String> localBootIds() throws IOException {
    if (localBootIds.isEmpty()) {
      Path file = dataDirectory.backups().resolve("boot-ids");
      List<String> savedBootIds =
          Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
      List<String> bootIds =
          Stream.concat(Stream.of(runtime.bootId()), savedBootIds.stream())
              .distinct()
              .limit(MAX_BOOT_IDS)
              .toList();
      if (!bootIds.equals(savedBootIds)) {
        try {
          Directories.createMissingPrivate(dataDirectory.backups());
          AtomicFile.writePrivate(file, String.join("\n", bootIds));
        } catch (IOException e) {
          // Ignore the failure, so that old backups are still deleted when the disk is full. The
          // next call tries to write the file again.
          return Set.copyOf(bootIds);
        }
      }
      localBootIds = Set.copyOf(bootIds);
    }
    return localBootIds;
  }

  private void saveAndSend(
      PublicRecoveryKeyFile recovery,
      Map<SiteBackupSynchronizer, RegionBackupStatus> statusBySynchronizer,
      SiteChannel sites,
      BackupClockReadings clock)
      throws IOException, InterruptedException {
    List<RegionBackupStatus> regions = List.copyOf(statusBySynchronizer.values());
    boolean isForced =
        finishedRequest < startedRequest
            && (statusBySynchronizer.keySet().stream()
                    .noneMatch(SiteBackupSynchronizer::isRequestPending)
                || requestStartedAt.plus(KEY_RING_TIMEOUT).isBefore(clock.monotonic()));
    scheduler.update(recovery, regions, isForced, sites.owner().getAsBoolean(), clock);
    PublicRecoveryKey key = recovery.keys().current();
    List<StoredBackup> stored = scheduler.list(key);
    // Send nothing before a restore is confirmed, because the sites may hold newer backups.
    boolean isConfirmed = replica.read(Restore::of).map(Restore::confirmed).orElse(true);
    if (isConfirmed && !wasConfirmed) {
      // No backup was allowed until now, so none is late.
      laggingSince.clear();
    }
    wasConfirmed = isConfirmed;
    boolean maySend = isConfirmed && sites.owner().getAsBoolean();
    Set<RegionId> recipients =
        maySend ? rotation.recipients(stored, regions, key, clock) : Set.of();
    for (Map.Entry<SiteBackupSynchronizer, RegionBackupStatus> site :
        statusBySynchronizer.entrySet()) {
      RegionBackupStatus region = site.getValue();
      if (region.isOnline()) {
        site.getKey()
            .nextPiece(region, recipients.contains(region.id()) ? stored : List.of(), clock)
            .ifPresent(piece -> sites.sender().accept(region.id(), piece));
      }
    }
    joinKeyRings().deleteExpired(clock.now());
    Optional<BackupDirectoryMirror.Result> mirrorResult =
        isConfirmed && !stored.isEmpty()
            ? mirror.map(directoryMirror -> directoryMirror.update(stored.get(0), clock))
            : Optional.empty();
    finishRound(
        new BackupRoundResult(
            Optional.of(recovery),
            stored,
            scheduler.isCurrent(),
            scheduler.failure(),
            mirrorResult,
            mirrorResult.filter(BackupDirectoryMirror.Result::isOnOtherDevice).isPresent()
                ? Optional.empty()
                : scheduler.oversizeCause(stored),
            regions),
        clock,
        isForced);
  }

  private void finishRound(
      BackupRoundResult roundResult, BackupClockReadings clock, boolean completesRequest) {
    List<String> lagging =
        roundResult.machines(clock).stream()
            .filter(BackupRoundResult::isLagging)
            .map(MachineBackupJson::machine)
            .toList();
    lagging.forEach(machine -> laggingSince.putIfAbsent(machine, clock.monotonic()));
    result = roundResult;
    laggingSince.keySet().retainAll(lagging);
    if (completesRequest) {
      finishedRequest = startedRequest;
    }
  }

  private BackupClockReadings readClocks() {
    Instant now = runtime.instant();
    Instant confirmed = replica.read(state -> ClockReading.confirmed(state, now));
    return new BackupClockReadings(
        now, monotonicClock.instant(), confirmed.isBefore(now) ? confirmed : now);
  }

  /** Returns each machine's cached backup status. It is empty until the first backup check. */
  public BackupApi.BackupsJson status() {
    boolean isRunning = finishedRequest < requestCount.get();
    BackupClockReadings clock = readClocks();
    boolean isHung = roundStartedAt.isBefore(clock.monotonic().minus(LAG_GRACE_PERIOD));
    BackupRoundResult lastResult =
        isHung ? result.failed("its disk or Kafka does not answer") : result;
    List<MachineBackupJson> machines =
        lastResult.equals(BackupRoundResult.NONE)
            ? List.of()
            : lastResult.machines(clock).stream()
                .map(machine -> isPending(machine, clock) ? machine.pending() : machine)
                .toList();
    return new BackupApi.BackupsJson(
        lastResult.recovery().map(file -> file.keys().current().fingerprint()),
        lastResult.recovery().flatMap(PublicRecoveryKeyFile::checkedAt),
        secretKeyFile.waiting().map(Path::toString),
        isRunning,
        machines);
  }

  private boolean isPending(MachineBackupJson machine, BackupClockReadings clock) {
    return BackupRoundResult.isLagging(machine)
        && laggingSince
            .getOrDefault(machine.machine(), Instant.MIN)
            .plus(LAG_GRACE_PERIOD)
            .isAfter(clock.monotonic());
  }

  /** Whether the region's agent runs on this coordinator's machine, as of its last report. */
  public boolean isLocal(RegionId region) {
    return result.regions().stream().anyMatch(one -> one.id().equals(region) && one.isLocal());
  }

  /**
   * Whether backups exist, but neither a remote site nor a directory can take them off this
   * machine.
   */
  public boolean lacksOffMachineStorage() {
    return result.lacksOffMachineStorage();
  }

  /** Whether the head office's newest backup only needs to be sent to a remote site. */
  public boolean isReadyForRemoteSites() {
    return result.isReadyForRemoteSites();
  }

  /** The size in bytes of the newest backup, or 0 if it does not depend on the remote sites. */
  public long bytesForRemoteSites() {
    return result.bytesForRemoteSites();
  }

  /** The backup files that the last periodic check found. */
  public List<BackupApi.BackupFileJson> files() {
    return result.files();
  }

  public Optional<SealedBackup> find(String backupId) {
    return result.find(backupId);
  }

  /**
   * Reads the public recovery key's file. It is not cached, because local commands can change it.
   *
   * @throws RefusedException with {@code CONFLICT} if it cannot be read
   */
  public Optional<PublicRecoveryKeyFile> recovery() {
    try {
      return PublicRecoveryKeyFile.read(dataDirectory);
    } catch (IOException e) {
      throw RefusedException.conflict("recoveryKey", Directories.reason(e));
    }
  }

  /**
   * Updates the public recovery key's file. {@code change} gets the current content, and may throw.
   * It must throw unless the caller has the current key, because the head office's copy of that key
   * is then deleted.
   *
   * @throws RefusedException with {@code CONFLICT} if the file cannot be read or written
   */
  public synchronized void changeRecovery(
      Function<Optional<PublicRecoveryKeyFile>, PublicRecoveryKeyFile> change) {
    try {
      PublicRecoveryKeyFile changed = change.apply(recovery());
      changed.write(dataDirectory);
      secretKeyFile.erase();
      finishRound(result.withRecovery(Optional.of(changed)), readClocks(), false);
      hasChanges.set(true);
    } catch (IOException e) {
      throw RefusedException.conflict("recoveryKey", Directories.reason(e));
    }
  }

  public JoinKeyRingStore joinKeyRings() {
    return new JoinKeyRingStore(dataDirectory.backups().resolve("joining"));
  }

  @Override
  public void close() {
    worker.close();
    mirror.ifPresent(BackupDirectoryMirror::close);
  }
}
