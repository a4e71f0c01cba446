package io.sealift.coordinator.access;

import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.KafkaAdministration;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.TopicMismatchException;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes topics and ACLs on request, and also reconciles them with the journal periodically. So a
 * region or a producer loses its access even if the coordinator of the request has died. All
 * changes run on one thread.
 */
public final class KafkaAccessReconciler implements KafkaAccessProvisioner, AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaAccessReconciler.class);
  private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(2);

  /**
   * The delay before a removed region's topics are deleted, so that coordinators stop reading them
   * first.
   */
  private static final Duration TOPIC_DELETION_DELAY = Duration.ofSeconds(4);

  private static final Instant GENERATION_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  private final RoleRuntime runtime;
  private final KafkaClients clients;
  private final Optional<KafkaAdministration> admin;
  private final ProducerAclReconciler producers;
  private final LeftoverRightsFinder leftovers;
  private final short replicationFactor;
  private final ClusterStateReplica replica;
  private final RegionRemovalMarkers removalMarkers;
  private final Worker worker;
  private DesiredAccess applied = new DesiredAccess(List.of(), Map.of(), true);

  /**
   * The regions and Kafka users that should have ACLs, according to the journal.
   *
   * @param users the Kafka users of the regions that are neither removed nor suspended
   * @param keepsSuspended whether suspended regions keep the ACLs that they have
   */
  private record DesiredAccess(
      List<Region> regions, Map<RegionId, String> users, boolean keepsSuspended) {}

  private interface AdminCall<T> {
    T run() throws IOException, InterruptedException;
  }

  public KafkaAccessReconciler(
      KafkaClients clients,
      Optional<KafkaAdministration> admin,
      short replicationFactor,
      ClusterStateReplica replica,
      RegionRemovalMarkers removalMarkers,
      RoleRuntime runtime) {
    this.runtime = runtime;
    this.clients = clients;
    this.worker = runtime.worker("kafka-access");
    this.admin = admin;
    this.producers = new ProducerAclReconciler(clients, admin, replicationFactor);
    this.leftovers = new LeftoverRightsFinder(clients);
    this.replicationFactor = replicationFactor;
    this.replica = replica;
    this.removalMarkers = removalMarkers;
  }

  /**
   * Creates or checks the shared Kafka topics, the topics of the given regions and of all accounts
   * with producers, and the coordinator's own ACLs.
   */
  public void prepare(Collection<RegionId> regions) throws IOException, InterruptedException {
    provision(regions, Map.of());
    // The time decides only who has access, and not which topics exist.
    AccountKafkaAccess access =
        replica.read(state -> ProducerAclReconciler.desiredAccess(state, Instant.EPOCH));
    producers.createTopics(access);
  }

  @Override
  public Optional<String> grantCommand(KafkaRole role) {
    return admin.isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s --replication-factor %d --user %s=USER"
                .formatted(initKafkaCommand(), replicationFactor, role.name()));
  }

  @Override
  public CompletionStage<Void> createTopics(AccountKafkaAccess kafkaAccess) {
    return runAsync(
            () -> {
              producers.createTopics(kafkaAccess);
              return kafkaAccess;
            })
        .thenAccept(created -> {});
  }

  private void provision(Collection<RegionId> regions, Map<RegionId, String> users)
      throws IOException, InterruptedException {
    if (admin.isPresent()) {
      admin.get().provision(regions, users, replicationFactor);
    } else {
      try {
        clients.createTopics(regions, replicationFactor);
      } catch (UnsupportedVersionException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /** Updates Kafka's ACLs from the journal now, and then periodically in the background. */
  public void start() throws InterruptedException {
    tryReconcile();
    worker.repeat(RECONCILE_INTERVAL, RECONCILE_INTERVAL, this::tryReconcile);
  }

  private void tryReconcile() throws InterruptedException {
    try {
      reconcile();
    } catch (IOException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("access rules not updated");
    }
    try {
      if (isManagedByOperator() && replica.incomplete().isEmpty()) {
        leftovers.refresh(replica, runtime.instant());
      }
    } catch (IOException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("access rules not checked");
    }
  }

  private boolean isManagedByOperator() {
    return admin.isEmpty() && (clients.settings().hasTls() || clients.settings().usesSasl());
  }

  @Override
  public List<LeftoverRights> leftoverRights(ClusterState state, Instant now) {
    return leftovers.find(state, now);
  }

  private void reconcile() throws IOException, InterruptedException {
    try {
      reconcileRegions();
    } finally {
      // Update the producers' ACLs even if the regions' update failed, so that a disabled access
      // key still loses its access.
      producers.reconcile(replica, runtime.instant());
    }
  }

  private void reconcileRegions() throws IOException, InterruptedException {
    // Change no ACLs while some journal records are unreadable, because a region with an unreadable
    // record would lose its access.
    DesiredAccess desired =
        replica.read(state -> replica.incomplete().isPresent() ? applied : desiredAccess(state));
    if (desired.equals(applied)) {
      return;
    }
    for (Region region : desired.regions()) {
      if (region.isRemoved()) {
        removalMarkers.add(region);
      }
    }
    for (Region previous : applied.regions()) {
      // Record a replaced Kafka user as removed, so that a restore does not readmit it.
      if (desired.regions().stream()
          .noneMatch(current -> current.principal().equals(previous.principal()))) {
        removalMarkers.add(previous);
      }
    }
    if (admin.isPresent()) {
      // Revoke all agent users that the journal does not list. Kafka may have such users after a
      // restore.
      Set<String> revoked = new HashSet<>(admin.get().agentPrincipals());
      desired.regions().stream()
          .filter(
              region -> desired.keepsSuspended() || desired.users().containsKey(region.region()))
          .forEach(region -> revoked.remove(region.principal()));
      removalMarkers.read().forEach(region -> revoked.add(region.principal()));
      admin.get().revoke(revoked::contains);
      Map<RegionId, String> users = new TreeMap<>(desired.users());
      users.values().removeAll(revoked);
      provision(users.keySet(), users);
    }
    applied = desired;
  }

  private static DesiredAccess desiredAccess(ClusterState state) {
    List<Region> regions = List.copyOf(state.all(Region.class, Region.KIND));
    return new DesiredAccess(
        regions,
        regions.stream()
            .filter(region ->
                !region.isRemoved()
                    && !SuspendedRight.SuspendedRegion.isSet(state, region.region()))
            .collect(Collectors.toMap(Region::region, Region::principal)),
        Restore.isUnconfirmed(state));
  }

  /**
   * Returns the generation number for a region's Kafka user name, derived from the current time in
   * seconds. A counter would not be safe: a restore would reset it, making old certificates valid
   * again. Without Kafka admin rights the number is always 1, because an operator must create the
   * user's ACLs in advance.
   */
  @Override
  public int lowestGeneration() {
    return admin.isPresent()
        ? Math.toIntExact(Duration.between(GENERATION_EPOCH, runtime.instant()).toSeconds())
        : 1;
  }

  @Override
  public CompletionStage<Void> create(Region region) {
    return runAsync(
            () -> {
              if (!replica.regions().contains(region.region())) {
                provisionRegion(region);
              }
              return region;
            })
        .thenAccept(created -> {});
  }

  private void provisionRegion(Region region) throws IOException, InterruptedException {
    List<RegionId> regionIds = List.of(region.region());
    if (admin.isPresent() && region.generation() > 1) {
      // Old topics may be left over from a removal that was interrupted.
      admin.get().deleteTopics(regionIds);
    }
    try {
      provision(regionIds, Map.of(region.region(), region.principal()));
    } catch (AuthorizationException e) {
      throw RefusedException.conflict(
          "region",
          "the coordinator may not create topics, or lacks the ACLs of this region; first run: %s --regions %s --replication-factor %d%s"
              .formatted(
                  initKafkaCommand(), region.region(), replicationFactor, userOption(region)));
    }
  }

  private String userOption(Region region) {
    if (clients.settings().usesSasl()) {
      return " --user coordinator=USER --user %s=USER".formatted(Principals.agent(region.region()));
    }
    return region.generation() > 1 ? " --user " + region.principal() : "";
  }

  private String initKafkaCommand() {
    return "sealift init kafka " + leftovers.connectionOptions().collect(Collectors.joining(" "));
  }

  @Override
  public CompletionStage<Void> updateAccess() {
    return runAsync(
            () -> {
              reconcile();
              return applied;
            })
        .thenAccept(done -> {});
  }

  @Override
  public CompletionStage<Optional<String>> delete(Region region) {
    return runAsync(() -> {
      reconcile();
      if (admin.isEmpty()) {
        return isManagedByOperator()
            ? Optional.of("%s --remove %s".formatted(initKafkaCommand(), region.region()))
            : Optional.empty();
      }
      runtime.sleep(TOPIC_DELETION_DELAY);
      if (!replica.regions().contains(region.region())) {
        admin.get().deleteTopics(List.of(region.region()));
      }
      return Optional.empty();
    });
  }

  private <T> CompletionStage<T> runAsync(AdminCall<T> change) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return change.run();
          } catch (IOException | KafkaException | TopicMismatchException e) {
            throw RefusedException.unavailable("kafka", String.valueOf(e.getMessage()));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RefusedException.unavailable("coordinator", "is stopping");
          }
        },
        work -> worker.execute(work::run));
  }

  @Override
  public void close() {
    worker.close();
  }
}
