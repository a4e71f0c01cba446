package io.sealift.coordinator.request;

import io.sealift.coordinator.audit.AuditLogSource;
import io.sealift.operations.audit.AuditReader;
import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets coordinators search each other's audit logs. Questions and answers travel on the topic of
 * nonces, which only coordinators can use and which keeps them for an hour. A topic of their own
 * would need new ACLs at an upgrade. Thread-safe.
 */
public final class KafkaAuditExchange implements AuditLogSource, AutoCloseable {
  /** The key of all records of this exchange. No access key, whose id keys a nonce, has this id. */
  static final String RECORD_KEY = "audit/search";

  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaAuditExchange.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** With at most 4 KiB in each audit record, an answer stays below Kafka's limit of 1 MiB. */
  private static final int MAX_RECORDS = 200;

  /**
   * A question to a coordinator, or its answer.
   *
   * @param searchId pairs an answer with its question
   * @param coordinatorId the coordinator whose log is searched
   * @param found absent in a question, and in the answer of a coordinator that cannot read its log
   */
  record SearchMessage(
      String searchId, String coordinatorId, Optional<Question> question, Optional<Found> found) {}

  private final JsonMessageCodec<SearchMessage> codec =
      JsonMessageCodec.lenient(SearchMessage.class);
  private final Map<String, CompletableFuture<Found>> pending = new ConcurrentHashMap<>();
  private final KafkaNonceLog topic;
  private final String ownId;
  private final Optional<AuditReader> ownLog;
  private final RoleRuntime runtime;
  private final Worker searcher;

  /** Starts to answer the other coordinators. Questions from before this call get no answer. */
  public KafkaAuditExchange(
      KafkaNonceLog topic, String ownId, Optional<AuditReader> ownLog, RoleRuntime runtime) {
    this.topic = topic;
    this.ownId = ownId;
    this.ownLog = ownLog;
    this.runtime = runtime;
    this.searcher = runtime.worker("audit-search");
    topic.onAuditRecord(this::receive);
  }

  @Override
  public CompletableFuture<Found> find(String coordinatorId, Question question) {
    String searchId = runtime.ids().next();
    CompletableFuture<Found> answer = new CompletableFuture<>();
    pending.put(searchId, answer);
    int limit = Math.min(MAX_RECORDS, question.limit().orElse(MAX_RECORDS));
    send(
        new SearchMessage(
            searchId,
            coordinatorId,
            Optional.of(question.withLimit(Optional.of(limit))),
            Optional.empty()));
    return runtime
        .orTimeout(answer, TIMEOUT)
        .whenComplete((found, failure) -> pending.remove(searchId));
  }

  private void send(SearchMessage message) {
    topic.sendAuditRecord(codec.encode(message));
  }

  private void receive(byte[] value) {
    SearchMessage message;
    try {
      message = codec.decode(value);
    } catch (MessageFormatException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("unreadable audit search skipped");
      return;
    }
    CompletableFuture<Found> answer = pending.get(message.searchId());
    if (message.question().isPresent()) {
      if (message.coordinatorId().equals(ownId)) {
        searcher.execute(() -> answer(message.searchId(), message.question().get()));
      }
    } else if (answer != null) {
      message.found().ifPresentOrElse(answer::complete, () -> answer.cancel(false));
    }
  }

  private void answer(String searchId, Question question) {
    Optional<Found> found = Optional.empty();
    try {
      found = ownLog.isPresent() ? Optional.of(ownLog.get().find(question)) : found;
    } catch (IOException e) {
      LOGGER.atError().addKeyValue("reason", e.toString()).log("audit log cannot be read");
    }
    send(new SearchMessage(searchId, ownId, Optional.empty(), found));
  }

  @Override
  public void close() {
    topic.onAuditRecord(value -> {});
    searcher.close();
  }
}
