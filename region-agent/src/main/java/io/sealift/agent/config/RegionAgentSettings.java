package io.sealift.agent.config;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.intake.IdleState;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.file.DirectoryStoreLocation;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.agent.store.s3.BucketStoreLocation;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.runtime.file.DiskReserve;
import io.sealift.security.tls.CertificateFiles;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of a region agent.
 *
 * @param storeDirectory the region's store, shared by its agents. With a bucket, only this agent's
 *     scratch files
 * @param bucket holds the region's store instead of the directory
 * @param keys the region's key ring, shared by its agents
 * @param advertisedHost name or address at which users and other agents reach this agent; 0.0.0.0
 *     for the present address of the machine
 * @param management where metrics and health are served
 * @param audit where the audit log is written
 * @param headOffice opens tunnels through the head office's port, if the agent knows it
 * @param atHeadOffice whether the agent knows the head office's port, but reaches Kafka without it
 */
@RecordBuilder
public record RegionAgentSettings(
    AgentId agentId,
    RegionId region,
    KafkaSettings kafka,
    Path storeDirectory,
    Optional<BucketSettings> bucket,
    KeyRingSettings keys,
    String bindHost,
    String advertisedHost,
    Ports ports,
    Limits limits,
    Management management,
    AuditSettings audit,
    Optional<TunnelClient> headOffice,
    boolean atHeadOffice)
    implements RegionAgentSettingsBuilder.With {

  public RegionAgentSettings withoutStopGrace() {
    return withLimits(limits.withStopGrace(Duration.ZERO));
  }

  /**
   * Returns the directory or bucket of the region's store, which the caller must close. Requests to
   * a bucket are counted in {@code meters}.
   *
   * @throws StoreException if no S3 client can be created from the settings of the bucket
   */
  public StoreLocation storeLocation(MeterRegistry meters) throws StoreException {
    return storeLocation(storeDirectory, bucket, meters);
  }

  /**
   * Returns the store's location, for a command that has no complete agent settings and no metrics.
   *
   * @throws StoreException if no S3 client can be created from the settings of the bucket
   */
  public static StoreLocation storeLocation(Path storeDirectory, Optional<BucketSettings> bucket)
      throws StoreException {
    return storeLocation(storeDirectory, bucket, new SimpleMeterRegistry());
  }

  private static StoreLocation storeLocation(
      Path storeDirectory, Optional<BucketSettings> bucket, MeterRegistry meters)
      throws StoreException {
    return bucket.isPresent()
        ? new BucketStoreLocation(bucket.get(), storeDirectory, meters)
        : new DirectoryStoreLocation(storeDirectory);
  }

  /**
   * Where metrics and health are served.
   *
   * @param bindHost address or name to listen on. If the name resolves to several machines, the
   *     server listens on this machine's current address
   * @param certificate enables TLS
   */
  public record Management(String bindHost, Optional<CertificateFiles> certificate) {}

  /**
   * The ports to listen on, where 0 means any free port, and the external ports to advertise if a
   * router does port forwarding.
   */
  public record Ports(
      int block,
      int control,
      int management,
      Optional<Integer> advertisedBlock,
      Optional<Integer> advertisedControl) {
    public static final Ports ANY = new Ports(0, 0, 0, Optional.empty(), Optional.empty());
  }

  /**
   * Limits on what the agent does at once, how long it waits, and how much disk space it leaves
   * free.
   *
   * @param slots attempts that may run at once
   * @param sweepPeriod time between two scans of the store for leftover files
   * @param strayAge how old a finished snapshot's file that its manifest does not list must be
   *     before it is deleted
   * @param stopGrace how long running attempts and transfers may continue after the agent is asked
   *     to stop
   * @param storeReserve bytes that copies leave free on the store's disk, or {@link
   *     DiskReserve#BY_DISK_SIZE}
   * @param stallTimeout how long an attempt may hang before it is given up; whole seconds
   * @param restAfter how long the agent must be idle before it reduces its Kafka traffic; only
   *     tests change it
   */
  @RecordBuilder
  public record Limits(
      int slots,
      Duration sweepPeriod,
      Duration strayAge,
      Duration stopGrace,
      long storeReserve,
      Duration stallTimeout,
      Duration restAfter)
      implements RegionAgentSettingsLimitsBuilder.With {

    private static final int MAX_SLOTS = 64;
    private static final int MAX_DEFAULT_SLOTS = 16;

    /**
     * One slot per processor (2 to 16), a sweep every 20 seconds, stray files deleted after 10
     * minutes, 20 seconds to stop, a reserve by disk size, 2 minutes for an attempt that hangs.
     */
    public static final Limits DEFAULT =
        new Limits(
            Math.clamp(Runtime.getRuntime().availableProcessors(), 2, MAX_DEFAULT_SLOTS),
            Duration.ofSeconds(20),
            Duration.ofMinutes(10),
            Duration.ofSeconds(20),
            DiskReserve.BY_DISK_SIZE,
            Duration.ofMinutes(2),
            IdleState.REST_AFTER);

    public Limits {
      if (slots < 1 || slots > MAX_SLOTS) {
        throw new IllegalArgumentException("slots must be 1 to %d: %d".formatted(MAX_SLOTS, slots));
      }
    }
  }
}
