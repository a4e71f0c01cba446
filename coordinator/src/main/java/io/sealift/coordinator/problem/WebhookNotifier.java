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
  private static final Duration LASTING = Duration.ofMinutes(5);

  /**
   * The minimum delay between two messages to a webhook, and before a problem's end is announced.
   */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  /**
   * Hysteresis: a problem that recurs within this time is flapping, and ends only after being
   * absent for this long.
   */
  private static final Duration FLAPPING = Duration.ofHours(1);

  private static final Duration RETRIES = Duration.ofDays(1);

  private final Map<String, ProblemOccurrence> sightings = new HashMap<>();
  private final Map<String, Instant> nextTry = new HashMap<>();
  private final Map<String, SaveWebhook> unsaved = new HashMap<>();
  private final WebhookClient client;
  private final CommandSender commands;
  private Instant lastRound = Instant.MIN;
  private Instant noEndBefore = Instant.MIN;

  private record ProblemOccurrence(Instant first, Instant last, boolean flaps) {
    boolean hasLasted() {
      return !first.plus(LASTING).isAfter(last);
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
   * @param hooks the webhooks that this coordinator serves; empty if sending is another
   *     coordinator's job
   * @param steady the monotonic time, for measuring delays; {@code now} only dates the events
   */
  public void run(List<Webhook> hooks, List<Problem> problems, Instant steady, Instant now) {
    observe(problems, steady);
    unsaved.keySet().retainAll(hooks.stream().map(Webhook::webhookId).toList());
    for (Webhook stored : hooks) {
      String id = stored.webhookId();
      SaveWebhook before = unsaved.getOrDefault(id, new SaveWebhook(stored, List.of()));
      Webhook hook = withNews(before.appliedTo(stored), problems, now);
      List<Event> done = new ArrayList<>(before.done());
      if (!hook.pending().isEmpty() && !steady.isBefore(nextTry.getOrDefault(id, steady))) {
        nextTry.put(id, steady.plus(PAUSE));
        Optional<String> failure =
            client.post(hook, hook.pending()).join().map(WebhookFailure::summary);
        hook.pending().stream()
            .filter(event -> failure.isEmpty() || event.at().plus(RETRIES).isBefore(now))
            .forEach(done::add);
        hook = hook.queue(List.of(), done);
        hook = hook.withFailure(hook.pending().isEmpty() ? Optional.empty() : failure);
      }
      if (hook.equals(stored)) {
        unsaved.remove(id);
      } else {
        SaveWebhook save = new SaveWebhook(hook, List.copyOf(done));
        unsaved.put(id, save);
        var unused =
            commands.send(Account.FIRST_ADMINISTRATOR, new TraceParentFactory().begin(), save);
      }
    }
  }

  private void observe(List<Problem> problems, Instant steady) {
    // For a while after a restart or an outage, announce no problem as ended, because it may just
    // not have been detected again yet.
    if (lastRound.equals(Instant.MIN) || problems.stream().anyMatch(CoordinatorHealth::blinds)) {
      noEndBefore = steady.plus(LASTING);
    }
    for (String key : problems.stream().map(WebhookNotifier::key).distinct().toList()) {
      ProblemOccurrence old =
          sightings.getOrDefault(key, new ProblemOccurrence(steady, steady, false));
      boolean goesOn = old.last().equals(lastRound);
      boolean flaps = old.flaps() || (!goesOn && old.hasLasted());
      sightings.put(key, new ProblemOccurrence(goesOn ? old.first() : steady, steady, flaps));
    }
    // A problem that is listed under its root cause has not ended. Reset its start time, so that it
    // is announced separately only if it outlasts that cause by LASTING.
    problems.stream()
        .flatMap(problem -> problem.consequences().stream())
        .map(one -> one.code() + " " + one.subject())
        .forEach(
            key ->
                sightings.merge(
                    key,
                    new ProblemOccurrence(steady, steady, false),
                    (old, any) -> new ProblemOccurrence(steady, steady, old.flaps())));
    sightings.values().removeIf(old -> old.last().plus(FLAPPING).isBefore(steady));
    lastRound = steady;
  }

  private Webhook withNews(Webhook hook, List<Problem> problems, Instant now) {
    List<Event> news = new ArrayList<>();
    List<Problem> open = new ArrayList<>(hook.announced());
    for (Problem problem : hook.announced()) {
      ProblemOccurrence seen = sightings.get(key(problem));
      boolean isGone =
          seen == null || (!seen.flaps() && seen.last().plus(PAUSE).isBefore(lastRound));
      if (isGone && lastRound.isAfter(noEndBefore)) {
        open.remove(problem);
        news.add(new Event(EventType.PROBLEM_ENDED, now, Optional.of(problem), Optional.empty()));
      }
    }
    for (Problem problem : problems) {
      ProblemOccurrence seen = sightings.get(key(problem));
      boolean isNew = open.stream().map(WebhookNotifier::key).noneMatch(key(problem)::equals);
      if (isNew && seen != null && seen.hasLasted() && hasRoom(open, problem)) {
        Problem brief = WebhookClient.brief(problem);
        open.add(brief.withConsequences(List.of()));
        news.add(new Event(EventType.PROBLEM_BEGAN, now, Optional.of(brief), Optional.empty()));
      }
    }
    return hook.withAnnounced(List.copyOf(open)).queue(news, List.of());
  }

  /**
   * Whether another problem may be announced. Announced problems are limited in total and per code,
   * so that one kind cannot crowd out the others.
   */
  private static boolean hasRoom(List<Problem> open, Problem next) {
    return open.size() < Webhook.MOST
        && open.stream().filter(one -> one.code().equals(next.code())).count() < Webhook.MOST / 4;
  }

  private static String key(Problem problem) {
    return problem.code() + " " + problem.subject();
  }
}
