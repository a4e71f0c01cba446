package io.sealift.coordinator.engine;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.progress.TargetProgress;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.IdSource;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.runtime.json.StrictJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Decides which topics get an event, and so who can read it. Confined to the engine's thread. */
public final class UserEventRouter {
  /** Calculates the progress of a running target, as the API shows it. */
  @FunctionalInterface
  public interface ProgressSource {
    TargetProgress of(ClusterState state, TargetCopy target, Instant now);
  }

  private final ProgressEventEmitter progress;
  private final Topics topics;

  /** Creates a router that writes every event to the cluster-wide topic, and to its account's. */
  public UserEventRouter(Topics topics, ProgressSource source, IdSource ids) {
    this.progress = new ProgressEventEmitter(source, ids);
    this.topics = topics;
  }

  void addProgress(BatchChanges changes, Instant now) {
    progress.addTo(changes, now);
  }

  List<ProducerRecord<String, byte[]>> records(BatchChanges changes) {
    Set<AccountId> accountsWithTopics = changes.state().accessKeys().withProducers();
    List<ProducerRecord<String, byte[]>> records = new ArrayList<>();
    Map<AccountId, List<CopyKeyRestrictions>> limitedKeys = new HashMap<>();
    for (JobEventMessage event : changes.events()) {
      records.add(record(topics.jobEvents(), event));
      if (event.data().get("account") instanceof String name) {
        AccountId account = new AccountId(name);
        if (accountsWithTopics.contains(account)) {
          records.add(record(topics.jobEvents(account), event));
          limitedKeys.computeIfAbsent(account, id -> limitedKeys(changes.state(), id)).stream()
              .filter(key -> concerns(key, event))
              .forEach(
                  key -> records.add(record(topics.jobEvents(account, key.accessKeyId()), event)));
        }
      } else if (event.type().equals(JobEventMessage.REFUSAL_TYPE)
          && !accountsWithTopics.isEmpty()) {
        records.add(record(topics.unauthenticated(), withoutKey(event)));
      }
    }
    return records;
  }

  private static List<CopyKeyRestrictions> limitedKeys(ClusterState state, AccountId account) {
    return state.account(account).orElseThrow().accessKeys().stream()
        .filter(Account.StoredAccessKey::hasOwnTopic)
        .flatMap(key -> CopyKeyRestrictions.of(state, key.id()).stream())
        .toList();
  }

  /** Whether the event answers a request of the key, or is about a job that the key may follow. */
  private static boolean concerns(CopyKeyRestrictions key, JobEventMessage event) {
    return key.accessKeyId().equals(event.data().get(RefusedRequest.RecordPosition.ACCESS_KEY_ID))
        || (event.data().get("jobId") instanceof String id
            && key.state().job(id).filter(key::canSee).isPresent());
  }

  /**
   * Removes the hash of the record's key from the refusal of an unauthenticated request. All
   * producers can read that refusal, and could guess a request token from the hash.
   */
  private static JobEventMessage withoutKey(JobEventMessage refusal) {
    Map<String, Object> data = new HashMap<>(refusal.data());
    data.keySet().retainAll(Set.of("partition", "offset", "code", "reason"));
    return JobEventMessage.of(
        refusal.id(), refusal.type(), refusal.subject(), refusal.time(), data);
  }

  // Writes plain JSON without Sealift's message version, because a CloudEvent has its own.
  private static ProducerRecord<String, byte[]> record(String topic, JobEventMessage event) {
    return new ProducerRecord<>(topic, event.subject(), StrictJson.bytes(event));
  }
}
