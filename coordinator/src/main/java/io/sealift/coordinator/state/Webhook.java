package io.sealift.coordinator.state;

import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.WebhookFormat;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A URL that is notified of problems and releases, with its queue of undelivered events.
 *
 * @param origin the URL's scheme, host and port; the rest is a secret
 * @param announced the problems for which a {@code PROBLEM_BEGAN} event was queued, but no {@code
 *     PROBLEM_ENDED} yet
 * @param failure why the last try failed, while events are pending
 * @param format empty if release 0.1.0 added the webhook
 */
@RecordBuilder
public record Webhook(
    String webhookId,
    String origin,
    String sealedUrl,
    List<Problem> announced,
    List<Event> pending,
    Optional<String> failure,
    Optional<WebhookFormat> format)
    implements Entity, WebhookBuilder.With {
  public static final String KIND = "webhook/";
  public static final String ID_PREFIX = "wh-";

  /**
   * The maximum number of announced problems and of pending events, so that the record fits into a
   * Kafka message. The oldest events are dropped.
   */
  public static final int MAX_ENTRIES = 200;

  /** One event in a webhook notification. Its fields are sent to the webhook's receiver. */
  public record Event(
      EventType type, Instant at, Optional<Problem> problem, Optional<String> version) {}

  /** The kinds of events. */
  public enum EventType {
    PROBLEM_BEGAN,
    PROBLEM_ENDED,
    VERSION_READY,
    VERSION_RELEASED,
    VERSION_WITHDRAWN,
    TEST
  }

  public static List<Webhook> all(EntityLookup state) {
    return List.copyOf(state.all(Webhook.class, KIND));
  }

  /**
   * Returns the webhooks that this coordinator must notify. Only the most recent owner of the
   * engine sends notifications, even while Kafka is down.
   *
   * <p>After a restore, nothing is sent until an administrator confirms it and names the webhook,
   * because it may have been removed since the backup. While an unexpected loss of journal records
   * is unconfirmed, all webhooks are notified, because nobody may know of the loss.
   */
  public static List<Webhook> servedBy(EntityLookup state, String coordinatorId) {
    var owner = state.find(EngineClaim.class, EngineClaim.KEY).map(EngineClaim::coordinatorId);
    if (!owner.equals(Optional.of(coordinatorId))) {
      return List.of();
    }
    if (Restore.isUnconfirmed(state)) {
      return Restore.unconfirmedLoss(state).isPresent() ? all(state) : List.of();
    }
    return all(state).stream()
        .filter(webhook -> !SuspendedRight.SuspendedWebhook.isSet(state, webhook))
        .toList();
  }

  /**
   * Returns the webhook with this id.
   *
   * @throws RefusedException with {@code NOT_FOUND} if there is none
   */
  public static Webhook require(EntityLookup state, String id) {
    return state
        .find(Webhook.class, KIND + id)
        .orElseThrow(() -> RefusedException.notFound("webhookId", "there is no " + id));
  }

  /** Returns the format of the messages. A webhook of release 0.1.0 keeps that release's format. */
  public WebhookFormat effectiveFormat() {
    return format.orElse(WebhookFormat.JSON);
  }

  @Override
  public String key() {
    return KIND + webhookId;
  }

  /**
   * Returns a copy with {@code added} appended to the pending events, skipping duplicates, and with
   * {@code completed} removed.
   */
  public Webhook updateQueue(List<Event> added, List<Event> completed) {
    var events = Stream.concat(pending.stream(), added.stream()).distinct();
    List<Event> remaining = events.filter(event -> !completed.contains(event)).toList();
    return withPending(
        remaining.subList(Math.max(0, remaining.size() - MAX_ENTRIES), remaining.size()));
  }
}
