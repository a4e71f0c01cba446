package io.sealift.coordinator.access;

import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.GrantedRoles;
import io.sealift.net.kafka.KafkaRole;
import io.sealift.net.kafka.KafkaUser;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the journal with the rights on a Kafka whose ACLs Sealift does not manage. One thread
 * calls {@link #refresh}, and any thread {@link #find}.
 */
final class LeftoverRightsFinder {
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration INTERVAL_DURING_PROBLEM = Duration.ofSeconds(10);

  private final KafkaClients clients;
  private volatile GrantedRoles granted = GrantedRoles.NONE;
  private List<Object> checkedRoles = List.of();
  private Instant checkedAt = Instant.EPOCH;

  LeftoverRightsFinder(KafkaClients clients) {
    this.clients = clients;
  }

  /** Asks Kafka again if the journal's roles have changed, or if the last answer is old. */
  void refresh(ClusterStateReplica replica, Instant now) throws IOException, InterruptedException {
    List<RegionId> regions = replica.read(LeftoverRightsFinder::lockedOutRegions);
    List<Object> roles =
        List.of(regions, replica.read(state -> ProducerAclReconciler.desiredAccess(state, now)));
    boolean isSettled = checkedRoles.equals(roles);
    Duration interval =
        !isSettled || replica.read(state -> !find(state, now).isEmpty())
            ? INTERVAL_DURING_PROBLEM
            : INTERVAL;
    if (Duration.between(checkedAt, now).abs().compareTo(interval) >= 0) {
      checkedAt = now;
      checkedRoles = List.of();
      granted = clients.grantedRoles(regions);
      checkedRoles = roles;
    }
  }

  private static List<RegionId> lockedOutRegions(ClusterState state) {
    return state.all(Region.class, Region.KIND).stream()
        .filter(region -> region.isRemoved() || isSuspended(state, region.region()))
        .map(Region::region)
        .toList();
  }

  /** Until a restore is confirmed, a suspended site needs its rights to send its lists. */
  private static boolean isSuspended(ClusterState state, RegionId region) {
    return SuspendedRight.SuspendedRegion.isSet(state, region) && !Restore.isUnconfirmed(state);
  }

  /** Returns the roles that had rights at the last {@link #refresh}, and are locked out now. */
  List<LeftoverRights> find(ClusterState state, Instant now) {
    return find(granted, state, now);
  }

  List<LeftoverRights> find(GrantedRoles current, ClusterState state, Instant now) {
    List<LeftoverRights> found = new ArrayList<>();
    if (current.roles().isEmpty()) {
      return found;
    }
    List<RegionId> regions = lockedOutRegions(state);
    List<KafkaRole> valid =
        ProducerAclReconciler.desiredAccess(state, now).users().stream()
            .map(KafkaUser::role)
            .toList();
    for (KafkaRole role : current.roles()) {
      if (role instanceof KafkaRole.Agent(RegionId region) && regions.contains(region)) {
        Optional<Remedy> removal =
            Region.active(state, region)
                .map(_ -> Remedy.of("to remove it first", "region remove", region));
        found.add(new LeftoverRights(role, removal, command(region.value())));
      } else if (role instanceof KafkaRole.AccountProducer producer
          && !valid.contains(role)
          && !Restore.isUnconfirmed(state)) {
        ofProducer(state, producer, current.isFromAcls()).ifPresent(found::add);
      }
    }
    found.sort(Comparator.comparing(rights -> rights.role().name()));
    return found;
  }

  private Optional<LeftoverRights> ofProducer(
      ClusterState state, KafkaRole.AccountProducer producer, boolean isFromAcls) {
    Optional<Remedy> deletion =
        state.account(producer.account()).stream()
            .flatMap(account -> account.accessKeys().stream())
            .filter(StoredAccessKey::isKafkaProducer)
            .filter(key ->
                producer
                    .accessKeyId()
                    .equals(key.hasOwnTopic() ? Optional.of(key.id()) : Optional.empty()))
            .findFirst()
            .map(key ->
                Remedy.of(
                    "to delete its access key first",
                    "account key-delete",
                    producer.account(),
                    key.id()));
    // An account's topic also exists if all its producers read topics of their own.
    boolean isUnused =
        !isFromAcls
            && deletion.isEmpty()
            && producer.accessKeyId().isEmpty()
            && state.accessKeys().withProducers().contains(producer.account());
    return isUnused
        ? Optional.empty()
        : Optional.of(new LeftoverRights(producer, deletion, command(producer.name())));
  }

  /** Returns the command that ends the rights of this region or producer. */
  private Remedy command(String name) {
    return Remedy.of(
        "to end its rights",
        "init kafka",
        Stream.concat(connectionOptions(), Stream.of("--remove", name)).toArray());
  }

  /** Returns the options with which {@code init kafka} finds this installation. */
  Stream<String> connectionOptions() {
    return Stream.concat(
        Stream.of(
            "--bootstrap-servers", clients.settings().bootstrapServers(), "--admin-config", "FILE"),
        clients.topics().equals(Topics.DEFAULT)
            ? Stream.of()
            : Stream.of("--prefix", clients.topics().prefix()));
  }
}
