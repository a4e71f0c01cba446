package io.sealift.coordinator.problem;

import io.sealift.coordinator.command.AccountCommand.SaveWebhook;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.Webhook.Event;
import io.sealift.coordinator.state.Webhook.EventType;
import io.sealift.protocol.api.Problem;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells webhooks when problems begin and end, through one queue of events for each webhook. Events
 * are posted first and the queues are saved to the journal afterwards, so that even a Kafka outage
 * can be reported. Confined to one thread.
 */
public final class WebhookNotifier {
  private static final Duration MIN_PROBLEM_DURATION = Duration.ofMinutes(5);

  /**
   * The minimum delay between two messages to a webhook, and before a problem's end is announced.
   */
  private static final Duration MIN_DELAY = Duration.ofMinutes(1);

  /**
   * Hysteresis: a problem that recurs within this time is flapping, and ends only after being
   * absent for this long.
   */
  private static final Duration FLAPPING_WINDOW = Duration.ofHours(1);

  private static final Duration RETRY_PERIOD = Duration.ofDays(1);

  private final Map<String, ProblemOccurrence> occurrences = new HashMap<>();
  private final Map<String, Instant> nextTry = new HashMap<>();
  private final Map<String, SaveWebhook> unsaved = new HashMap<>();
  private final WebhookClient client;
  private final CommandSender commands;
  private Instant lastRound = Instant.MIN;
  private Instant noEndBefore = Instant.MIN;

  private record ProblemOccurrence(Instant firstSeen, Instant lastSeen, boolean flaps) {
    boolean hasLasted() {
      return !firstSeen.plus(MIN_PROBLEM_DURATION).isAfter(lastSeen);
    }
  }

  public WebhookNotifier(WebhookClient client, CommandSender commands) {
    this.client = client;
    this.commands = commands;
  }

  /**
   * Queues an event for each problem that began or ended, and posts the pending events. Blocks
   * until the webhooks respond or time out.
   *
   * @param webhooks the webhooks that this coordinator serves; empty if sending is another
   *     coordinator's job
   * @param monotonicNow the monotonic time, for measuring delays; {@code now} only dates the events
   */
  public void run(
      List<Webhook> webhooks, List<Problem> problems, Instant monotonicNow, Instant now) {
    observe(problems, monotonicNow);
    unsaved.keySet().retainAll(webhooks.stream().map(Webhook::webhookId).toList());
    for (Webhook stored : webhooks) {
      String id = stored.webhookId();
      SaveWebhook pendingSave = unsaved.getOrDefault(id, new SaveWebhook(stored, List.of()));
      Webhook webhook = withNewEvents(pendingSave.appliedTo(stored), problems, now);
      List<Event> finishedEvents = new ArrayList<>(pendingSave.done());
      if (!webhook.pending().isEmpty()
          && !monotonicNow.isBefore(nextTry.getOrDefault(id, monotonicNow))) {
        nextTry.put(id, monotonicNow.plus(MIN_DELAY));
        Optional<String> failure =
            client.post(webhook, webhook.pending()).join().map(WebhookFailure::summary);
        webhook.pending().stream()
            .filter(event -> failure.isEmpty() || event.at().plus(RETRY_PERIOD).isBefore(now))
            .forEach(finishedEvents::add);
        webhook = webhook.updateQueue(List.of(), finishedEvents);
        webhook = webhook.withFailure(webhook.pending().isEmpty() ? Optional.empty() : failure);
      }
      if (webhook.equals(stored)) {
        unsaved.remove(id);
      } else {
        SaveWebhook save = new SaveWebhook(webhook, List.copyOf(finishedEvents));
        unsaved.put(id, save);
        var _ =
            commands.send(Account.FIRST_ADMINISTRATOR, new TraceParentFactory().newTrace(), save);
      }
    }
  }

  private void observe(List<Problem> problems, Instant monotonicNow) {
    // For a while after a restart or an outage, announce no problem as ended, because it may just
    // not have been detected again yet.
    if (lastRound.equals(Instant.MIN)
        || problems.stream().anyMatch(CoordinatorHealth::masksOtherProblems)) {
      noEndBefore = monotonicNow.plus(MIN_PROBLEM_DURATION);
    }
    for (String key : problems.stream().map(WebhookNotifier::key).distinct().toList()) {
      ProblemOccurrence previous =
          occurrences.getOrDefault(key, new ProblemOccurrence(monotonicNow, monotonicNow, false));
      boolean isContinuous = previous.lastSeen().equals(lastRound);
      boolean flaps = previous.flaps() || (!isContinuous && previous.hasLasted());
      occurrences.put(
          key,
          new ProblemOccurrence(
              isContinuous ? previous.firstSeen() : monotonicNow, monotonicNow, flaps));
    }
    // A problem that is listed under its root cause has not ended. Reset its start time, so that it
    // is announced separately only if it outlasts that cause by LASTING.
    problems.stream()
        .flatMap(problem -> problem.consequences().stream())
        .map(consequence -> consequence.code() + " " + consequence.subject())
        .forEach(key ->
            occurrences.merge(
                key,
                new ProblemOccurrence(monotonicNow, monotonicNow, false),
                (previous, any) ->
                    new ProblemOccurrence(monotonicNow, monotonicNow, previous.flaps())));
    occurrences
        .values()
        .removeIf(previous -> previous.lastSeen().plus(FLAPPING_WINDOW).isBefore(monotonicNow));
    lastRound = monotonicNow;
  }

  private Webhook withNewEvents(Webhook webhook, List<Problem> problems, Instant now) {
    List<Event> newEvents = new ArrayList<>();
    List<Problem> announced = new ArrayList<>(webhook.announced());
    for (Problem problem : webhook.announced()) {
      ProblemOccurrence occurrence = occurrences.get(key(problem));
      boolean isGone =
          occurrence == null
              || (!occurrence.flaps() && occurrence.lastSeen().plus(MIN_DELAY).isBefore(lastRound));
      if (isGone && lastRound.isAfter(noEndBefore)) {
        announced.remove(problem);
        newEvents.add(
            new Event(EventType.PROBLEM_ENDED, now, Optional.of(problem), Optional.empty()));
      }
    }
    for (Problem problem : problems) {
      ProblemOccurrence occurrence = occurrences.get(key(problem));
      boolean isNew = announced.stream().map(WebhookNotifier::key).noneMatch(key(problem)::equals);
      if (isNew && occurrence != null && occurrence.hasLasted() && hasRoom(announced, problem)) {
        Problem brief = WebhookClient.brief(problem);
        announced.add(brief.withConsequences(List.of()));
        newEvents.add(
            new Event(EventType.PROBLEM_BEGAN, now, Optional.of(brief), Optional.empty()));
      }
    }
    return webhook.withAnnounced(List.copyOf(announced)).updateQueue(newEvents, List.of());
  }

  /**
   * Whether another problem may be announced. Announced problems are limited in total and per code,
   * so that one kind cannot crowd out the others.
   */
  private static boolean hasRoom(List<Problem> announced, Problem problem) {
    return announced.size() < Webhook.MAX_ENTRIES
        && announced.stream().filter(other -> other.code().equals(problem.code())).count()
            < Webhook.MAX_ENTRIES / 4;
  }

  private static String key(Problem problem) {
    return problem.code() + " " + problem.subject();
  }
}
