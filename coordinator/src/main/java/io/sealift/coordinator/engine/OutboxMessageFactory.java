package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.key.KeyDirectiveFactory;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.decision.message.TaskMessageFactory;
import io.sealift.coordinator.decision.message.TaskTicketIssuer;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.RightWithdrawn;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.security.signature.TextSigner;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the Kafka records that follow from a batch of changes. Confined to the engine's thread.
 */
public final class OutboxMessageFactory {
  private static final Logger LOGGER = LoggerFactory.getLogger(OutboxMessageFactory.class);
  private final Topics topics;
  private final JsonMessageCodec<TaskMessage> taskCodec =
      JsonMessageCodec.stamping(TaskMessage.class);
  private final JsonMessageCodec<DirectiveMessage> directiveCodec =
      JsonMessageCodec.of(DirectiveMessage.class);
  private final JsonMessageCodec<ArchivedJobOrOperation> archiveCodec =
      JsonMessageCodec.of(ArchivedJobOrOperation.class);
  private final TicketSigner tickets;
  private final TextSigner signer;
  private final Administrator administrator;
  private final UserEventRouter events;

  public OutboxMessageFactory(
      Topics topics,
      UserEventRouter events,
      TicketSigner tickets,
      TextSigner signer,
      Administrator administrator) {
    this.topics = topics;
    this.events = events;
    this.signer = signer;
    this.tickets = tickets;
    this.administrator = administrator;
  }

  Topics topics() {
    return topics;
  }

  /** Provides the administrator's account, which must exist from the first start of the cluster. */
  public interface Administrator {
    AccountId accountId();

    /**
     * Returns the administrator's account, creating the account or adding its access key if either
     * is missing.
     */
    Account account(Optional<Account> existing);

    /** Creates a new access key, which {@link #account} then adds. */
    default void renewKey() {}
  }

  /** Describes the loss of journal records that this batch has detected, if there is one. */
  static Optional<String> newLoss(BatchChanges changes) {
    Optional<Instant> restoredAt = Restore.of(changes.state()).map(Restore::at);
    return Restore.unconfirmedLoss(changes.state())
        .filter(loss ->
            changes.before(BatchChanges.Savepoint.START, Restore.class).values().stream()
                .anyMatch(before -> !before.map(Restore::at).equals(restoredAt)));
  }

  /**
   * Gives the administrator a new access key if the batch has detected lost journal records. The
   * old key cannot be trusted, because one of the lost records may have disabled it.
   */
  void renewAdministratorKeyAfterLoss(BatchChanges changes) {
    Optional<String> loss = newLoss(changes);
    if (loss.isPresent()) {
      LOGGER
          .atError()
          .addKeyValue("reason", loss.get())
          .log(
              "decisions were lost; log in with this coordinator's new administrator.env, and run"
                  + " sealift confirm-restore");
      administrator.renewKey();
      ensureAdministrator(changes);
    }
  }

  /**
   * Creates the administrator's account, or updates its access key, when this coordinator takes
   * over the engine.
   */
  void ensureAdministrator(BatchChanges changes) {
    String key = Account.KIND + administrator.accountId();
    changes.putIfChanged(administrator.account(changes.state().find(Account.class, key)));
  }

  /**
   * Returns the messages that a new owner of the engine sends to agents at once: each region's keys
   * and store. The jobs' directives follow in later batches, because there may be very many jobs.
   */
  List<ProducerRecord<String, byte[]>> messagesAtClaim(BatchChanges changes) {
    // Send the store confirmations last: an agent starts work as soon as its store is confirmed,
    // and needs the key directives before that.
    return Stream.of(
            suspendedKeyDirectives(changes.state()),
            removedKeys(changes),
            changes.state().all(Region.class, Region.KIND).stream()
                .flatMap(region -> regionDirectives(changes.state(), region)),
            changes.state().regions().stream()
                .map(region -> directiveRecord(RegionRateLimit.directive(changes.state(), region))),
            KeyDirectiveFactory.all(changes.state()).stream().map(this::directiveRecord),
            changes.state().all(RegionStore.class, RegionStore.KIND).stream()
                .map(this::storeAcceptedDirective))
        .flatMap(messages -> messages)
        .toList();
  }

  private Stream<ProducerRecord<String, byte[]>> removedKeys(BatchChanges changes) {
    return KeyDirectiveFactory.removed(changes).map(this::tombstone);
  }

  private ProducerRecord<String, byte[]> tombstone(String key) {
    return new ProducerRecord<>(topics.directives(), key, null);
  }

  /**
   * Returns the directives that announce a region's removal, or that clear that announcement when
   * the region is added again. They also clear the old store, key ring and rate limit of a removed
   * region, and the store of a replaced machine, so that new agents do not inherit them.
   */
  private Stream<ProducerRecord<String, byte[]>> regionDirectives(
      ClusterState state, Region region) {
    RegionId id = region.region();
    DirectiveMessage removed = new DirectiveMessage.RegionRemoved(id);
    if (region.replacedAt().isPresent() && RegionStore.of(state, id).isEmpty()) {
      return Stream.of(tombstone(DirectiveMessage.StoreAccepted.KEY_PREFIX + id));
    }
    if (!region.isRemoved()) {
      return region.generation() > 1 ? Stream.of(tombstone(removed.key())) : Stream.empty();
    }
    return Stream.of(
        directiveRecord(removed),
        tombstone(DirectiveMessage.StoreAccepted.KEY_PREFIX + id),
        directiveRecord(DirectiveMessage.KeyRingAccepted.none(id)),
        directiveRecord(
            new DirectiveMessage.RegionDirective(
                id, Optional.empty(), Optional.empty(), Optional.empty())));
  }

  /**
   * Returns directives that revoke the suspended access keys, because agents that ran before a
   * restore still accept their tickets.
   */
  private Stream<ProducerRecord<String, byte[]>> suspendedKeyDirectives(ClusterState state) {
    return SuspendedRight.all(state).stream()
        .filter(SuspendedRight.AccessKey.class::isInstance)
        .map(key ->
            rightDirective(AccessRight.accessKey(key.name()), BatchChanges.RightStatus.WITHDRAWN));
  }

  /**
   * Returns the messages that are published in the same transaction as the changes: dead letters,
   * directives, accepted stores, withdrawn rights, events, and records of the archive.
   */
  List<ProducerRecord<String, byte[]>> messages(
      BatchChanges changes,
      EngineDecider decider,
      List<ProducerRecord<String, byte[]>> deadLetters) {
    List<ProducerRecord<String, byte[]>> messages = new ArrayList<>(deadLetters);
    for (CopyJobId expiredJob : JobDirectiveFactory.expired(changes)) {
      messages.add(tombstone(expiredJob.value()));
    }
    addDirectives(messages, changes, changes.directedJobs(), decider.roster());
    Map<String, Optional<Entity>> records = changes.records();
    removedKeys(changes).forEach(messages::add);
    for (Optional<Entity> changed : records.values()) {
      if (changed.orElse(null) instanceof Region region) {
        regionDirectives(changes.state(), region).forEach(messages::add);
      } else if (changed.orElse(null) instanceof RegionRateLimit rate) {
        messages.add(directiveRecord(RegionRateLimit.directive(changes.state(), rate.region())));
      } else if (changed.orElse(null) instanceof RegionSettings settings) {
        messages.add(
            directiveRecord(RegionRateLimit.directive(changes.state(), settings.region())));
      }
    }
    KeyDirectiveFactory.changed(changes)
        .forEach(directive -> messages.add(directiveRecord(directive)));
    records.values().stream()
        .flatMap(Optional::stream)
        .filter(RegionStore.class::isInstance)
        .map(store -> storeAcceptedDirective((RegionStore) store))
        .forEach(messages::add);
    changes.rights().forEach((right, status) -> messages.add(rightDirective(right, status)));
    messages.addAll(events.records(changes));
    for (ArchivedJobOrOperation archived : changes.archived()) {
      var record =
          new ProducerRecord<>(topics.archive(), archived.key(), archiveCodec.encode(archived));
      if (archived.entities().get(0) instanceof CopyJob job && job.succeededForRule()) {
        record.headers().add(KafkaJobArchive.RULE_JOB_HEADER, new byte[0]);
      }
      messages.add(record);
    }
    return messages;
  }

  /**
   * Returns the decision that emits progress events. Progress events are written in the same
   * transactions as other events, so they never arrive after a target's final event.
   */
  Decision progress(BatchChanges changes, Instant now) {
    return Decision.repeated("progress events", () -> events.addProgress(changes, now));
  }

  List<ProducerRecord<String, byte[]>> tasks(BatchChanges changes) {
    TaskTicketIssuer issuer =
        new TaskTicketIssuer(tickets::sign, tickets.now(), EnginePolicy.TICKET_VALIDITY);
    TaskMessageFactory factory = new TaskMessageFactory(changes.state(), issuer, signer);
    return changes.tasks().stream()
        .flatMap(task ->
            factory.of(task).map(message -> taskRecord(changes.state(), task, message)).stream())
        .toList();
  }

  private ProducerRecord<String, byte[]> taskRecord(
      ClusterState state, AgentTask task, TaskMessage message) {
    ProducerRecord<String, byte[]> record =
        new ProducerRecord<>(
            topics.copyTasks(task.region()), task.taskId().value(), taskCodec.encode(message));
    JobTraces.of(state, task.jobId().value())
        .ifPresent(trace -> TraceHeader.put(record.headers(), trace));
    return record;
  }

  private void addDirectives(
      List<ProducerRecord<String, byte[]>> messages,
      BatchChanges changes,
      Collection<CopyJobId> jobs,
      AgentRoster roster) {
    for (CopyJobId jobId : jobs) {
      JobDirectiveFactory.of(changes.state(), jobId, roster, changes.time())
          .ifPresent(directives -> messages.add(directiveRecord(directives)));
      if (JobDirectiveFactory.isUnrestricted(changes.state(), jobId)) {
        // The tombstone alone would not wake an attempt that waits for its old rate limit.
        messages.add(tombstone(jobId.value()));
      }
    }
  }

  private ProducerRecord<String, byte[]> rightDirective(
      AccessRight right, BatchChanges.RightStatus status) {
    RightWithdrawn withdrawn = new RightWithdrawn(right);
    return status == BatchChanges.RightStatus.WITHDRAWN
        ? directiveRecord(withdrawn)
        : tombstone(withdrawn.key());
  }

  private ProducerRecord<String, byte[]> storeAcceptedDirective(RegionStore store) {
    return directiveRecord(
        new DirectiveMessage.StoreAccepted(store.region(), store.storeId(), store.clusterId()));
  }

  private ProducerRecord<String, byte[]> directiveRecord(DirectiveMessage message) {
    return new ProducerRecord<>(topics.directives(), message.key(), directiveCodec.encode(message));
  }
}
