package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccessRight;
import io.sealift.model.CopyJobId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.JobEventMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The changes that one batch of inputs causes. Each change is applied to the state at once, so that
 * the next decision of the batch sees it. The engine publishes nothing until the journal holds the
 * whole batch. Changes made after a {@link #savepoint} can be undone.
 */
public final class BatchChanges {
  private record Change(
      String key, Optional<Entity> before, Optional<Entity> after, boolean endsTickets) {
    private static Set<AccessRight> rights(Optional<Entity> entity) {
      return entity.map(Entity::rights).orElse(Set.of());
    }

    Stream<AccessRight> withdrawn() {
      return rights(before).stream().filter(right -> !rights(after).contains(right));
    }

    Stream<AccessRight> restored() {
      return before.isEmpty()
          ? Stream.empty()
          : rights(after).stream().filter(right -> !rights(before).contains(right));
    }
  }

  /** Whether a change has withdrawn or restored an {@link AccessRight}. */
  public enum RightStatus {
    WITHDRAWN,
    RESTORED
  }

  private final ClusterState state;
  private final Instant time;
  private final List<Change> log = new ArrayList<>();
  private final List<AgentTask> tasks = new ArrayList<>();
  private final List<CopyJobId> directedJobs = new ArrayList<>();
  private final List<JobEventMessage> events = new ArrayList<>();
  private final List<TargetTransition> transitions = new ArrayList<>();
  private final List<ArchivedJobOrOperation> archived = new ArrayList<>();
  private final List<AccessRight> renewedRights = new ArrayList<>();
  private final Map<String, TraceParent> eventCauses = new HashMap<>();
  private Optional<TraceParent> cause = Optional.empty();
  private int fencedCount;
  private final List<RepeatReason> repeats = new ArrayList<>();

  /** A target that changed its state. */
  public record TargetTransition(TargetCopy before, TargetCopy after) {}

  /** A savepoint: a position in the batch to which {@link BatchChanges#undo} can roll back. */
  public record Savepoint(
      int log,
      int tasks,
      int directedJobs,
      int events,
      int transitions,
      int archived,
      int renewedRights,
      int fencedCount,
      int repeats) {
    public static final Savepoint START = new Savepoint(0, 0, 0, 0, 0, 0, 0, 0, 0);
  }

  /**
   * Starts an empty batch on top of a state.
   *
   * @param time when the batch is decided, by the {@link EngineClock}
   */
  public BatchChanges(ClusterState state, Instant time) {
    this.state = state;
    this.time = time;
  }

  public ClusterState state() {
    return state;
  }

  /**
   * Returns the time of this batch by the {@link EngineClock}, as opposed to the wall clock. Waits
   * and deadlines use this time; users never see it.
   */
  public Instant time() {
    return time;
  }

  public Savepoint savepoint() {
    return new Savepoint(
        log.size(),
        tasks.size(),
        directedJobs.size(),
        events.size(),
        transitions.size(),
        archived.size(),
        renewedRights.size(),
        fencedCount,
        repeats.size());
  }

  /** Undoes everything since the savepoint, in the state too. */
  public void undo(Savepoint savepoint) {
    for (int i = log.size() - 1; i >= savepoint.log(); i--) {
      Change change = log.get(i);
      state.apply(change.key(), change.before().orElse(null));
    }
    truncate(log, savepoint.log());
    truncate(tasks, savepoint.tasks());
    truncate(directedJobs, savepoint.directedJobs());
    truncate(events, savepoint.events());
    truncate(transitions, savepoint.transitions());
    truncate(archived, savepoint.archived());
    truncate(renewedRights, savepoint.renewedRights());
    fencedCount = savepoint.fencedCount();
    truncate(repeats, savepoint.repeats());
  }

  /**
   * Clears the collected changes for the next batch. Call this after they have been appended to the
   * journal.
   */
  public void clear() {
    List.of(log, tasks, directedJobs, events, transitions, archived, renewedRights)
        .forEach(List::clear);
    eventCauses.clear();
    fencedCount = 0;
    repeats.clear();
  }

  private static void truncate(List<?> list, int size) {
    list.subList(size, list.size()).clear();
  }

  /** Sets the tracing context of the command or report that is decided next, if it has one. */
  public void causedBy(Optional<TraceParent> trace) {
    cause = trace;
  }

  /**
   * Returns the tracing context of the command or report being decided. New jobs and operations
   * inherit this context.
   */
  public Optional<TraceParent> cause() {
    return cause;
  }

  /** Journals the entity unless the state already holds an equal one. */
  public void putIfChanged(Entity entity) {
    if (!state.find(entity.key()).equals(Optional.of(entity))) {
      put(entity);
    }
  }

  public void put(Entity entity) {
    Optional<Entity> before = state.find(entity.key());
    apply(
        entity.key(),
        Optional.of(
            entity instanceof Account account && before.orElse(null) instanceof Account old
                ? account.replacing(old, time)
                : entity));
    if (entity instanceof TargetCopy after) {
      before
          .map(TargetCopy.class::cast)
          .filter(target -> !target.state().equals(after.state()))
          .ifPresent(target -> transitions.add(new TargetTransition(target, after)));
      recordHistory(after);
    }
  }

  private void recordHistory(TargetCopy target) {
    TargetHistory history = TargetHistory.of(state, target.id());
    if (!history.endsWith(target.state())) {
      put(history.append(target.state()));
    }
  }

  public void remove(String key) {
    if (state.find(key).isPresent()) {
      apply(key, Optional.empty());
    }
  }

  /** Moves a finished job or operation from the journal to the archive. */
  public void archive(ArchivedJobOrOperation jobOrOperation) {
    // Remove in reverse order, targets before their job, because the indexes look up the job when a
    // target is removed.
    List<Entity> entities = jobOrOperation.entities();
    for (int i = entities.size() - 1; i >= 0; i--) {
      remove(entities.get(i).key());
    }
    archived.add(jobOrOperation);
  }

  private void apply(String key, Optional<Entity> after) {
    log.add(new Change(key, state.find(key), after, true));
    state.apply(key, after.orElse(null));
  }

  /** Removes an entity, but sends no directive that ends the tickets that depend on it. */
  public void removeKeepingTickets(String key) {
    log.add(new Change(key, state.find(key), Optional.empty(), false));
    state.apply(key, null);
  }

  /** Writes the task to the journal, and publishes it to the agents. */
  public void dispatch(AgentTask task) {
    put(task);
    tasks.add(task);
  }

  /** Counts that the task will be published again, unless this batch has ended it. */
  public void countRepeat(AgentTask task, RepeatReason reason) {
    if (state.find(task.key()).isPresent()) {
      repeats.add(reason);
    }
  }

  /**
   * Schedules the job's directives to be sent to all agents. The directives reflect the job's state
   * at the end of the batch.
   */
  public void sendDirectives(CopyJobId jobId) {
    directedJobs.add(jobId);
  }

  public void emit(JobEventMessage event) {
    events.add(event);
    cause.ifPresent(trace -> eventCauses.put(event.id(), trace));
  }

  /** Adds data to the first event emitted after the savepoint. There must be such an event. */
  public void addToFirstEvent(Savepoint since, Map<String, Object> data) {
    events.set(since.events(), events.get(since.events()).with(data));
  }

  /**
   * Announces to agents that each {@link AccessRight} of the entity is valid. This overrides any
   * revocation that agents still remember but that the journal has lost.
   */
  public void renewRights(Entity entity) {
    renewedRights.addAll(entity.rights());
  }

  /**
   * Counts, for metrics, an agent's report that was ignored, for example because it is late or a
   * duplicate.
   */
  public void countFenced() {
    fencedCount++;
  }

  /**
   * Returns the records to append to the journal, in order; an empty value is a tombstone. Each
   * {@link CommandOutcome} comes at the end, so a reader that has seen the outcome of a command has
   * also seen all its changes.
   */
  public Map<String, Optional<Entity>> records() {
    Map<String, Optional<Entity>> latestByKey = new LinkedHashMap<>();
    for (Change change : log) {
      latestByKey.remove(change.key());
      latestByKey.put(change.key(), change.after());
    }
    Map<String, Optional<Entity>> ordered = new LinkedHashMap<>();
    latestByKey.forEach((key, entity) -> putIf(!isOutcome(entity), ordered, key, entity));
    latestByKey.forEach((key, entity) -> putIf(isOutcome(entity), ordered, key, entity));
    return ordered;
  }

  /** Returns the entities that were written since the savepoint. */
  public Stream<Entity> written(Savepoint since) {
    return log.subList(since.log(), log.size()).stream().flatMap(change -> change.after().stream());
  }

  /** Returns both values of each entity that has changed since the savepoint. */
  public Stream<Entity> touched(Savepoint since) {
    return log.subList(since.log(), log.size()).stream()
        .flatMap(change -> Stream.concat(change.before().stream(), change.after().stream()));
  }

  /**
   * Reads the state as it was at the savepoint, with its indexes. The cost is that of undoing and
   * repeating the changes since then. The reader must change nothing, and return no live view.
   */
  public <T> T readAt(Savepoint savepoint, Supplier<T> reader) {
    List<Change> later = log.subList(savepoint.log(), log.size());
    later.reversed().forEach(change -> state.apply(change.key(), change.before().orElse(null)));
    try {
      return reader.get();
    } finally {
      later.forEach(change -> state.apply(change.key(), change.after().orElse(null)));
    }
  }

  /**
   * Returns the previous value of each entity that has lost an {@link AccessRight} since the
   * savepoint, such as a removed share or a disabled key.
   */
  public List<Entity> withLostRights(Savepoint since) {
    return log.subList(since.log(), log.size()).stream()
        .filter(change -> change.withdrawn().findAny().isPresent())
        .flatMap(change -> change.before().stream())
        .toList();
  }

  /**
   * For each entity of this type written since the savepoint, maps its journal key to its value at
   * the savepoint, or to empty if the entity is new.
   */
  public <E extends Entity> Map<String, Optional<E>> before(Savepoint since, Class<E> type) {
    Map<String, Optional<E>> previousByKey = new LinkedHashMap<>();
    for (Change change : log.subList(since.log(), log.size())) {
      if (change.after().filter(type::isInstance).isPresent()) {
        previousByKey.putIfAbsent(change.key(), change.before().map(type::cast));
      }
    }
    return previousByKey;
  }

  public Map<AccessRight, RightStatus> rights() {
    Map<AccessRight, RightStatus> statuses = new TreeMap<>(Comparator.comparing(AccessRight::name));
    renewedRights.forEach(right -> statuses.put(right, RightStatus.RESTORED));
    for (Change change : log) {
      if (change.endsTickets()) {
        change.withdrawn().forEach(right -> statuses.put(right, RightStatus.WITHDRAWN));
      }
      change.restored().forEach(right -> statuses.put(right, RightStatus.RESTORED));
    }
    return statuses;
  }

  public Stream<Entity> removed() {
    return log.stream()
        .filter(change -> change.after().isEmpty() && state.find(change.key()).isEmpty())
        .flatMap(change -> change.before().stream());
  }

  private static boolean isOutcome(Optional<Entity> entity) {
    return entity.filter(CommandOutcome.class::isInstance).isPresent();
  }

  private static void putIf(
      boolean condition,
      Map<String, Optional<Entity>> ordered,
      String key,
      Optional<Entity> entity) {
    if (condition) {
      ordered.put(key, entity);
    }
  }

  /**
   * Returns the tasks to publish. Tasks that a later input of the batch removed or changed are left
   * out.
   */
  public List<AgentTask> tasks() {
    return tasks.stream().filter(task -> state.find(task.key()).equals(Optional.of(task))).toList();
  }

  public Set<CopyJobId> directedJobs() {
    return new LinkedHashSet<>(directedJobs);
  }

  public List<JobEventMessage> events() {
    return Collections.unmodifiableList(events);
  }

  public Optional<TraceParent> causeOf(JobEventMessage event) {
    return Optional.ofNullable(eventCauses.get(event.id()));
  }

  public List<TargetTransition> targetTransitions() {
    return Collections.unmodifiableList(transitions);
  }

  public List<ArchivedJobOrOperation> archived() {
    return Collections.unmodifiableList(archived);
  }

  public int fencedResults() {
    return fencedCount;
  }

  public List<RepeatReason> repeats() {
    return Collections.unmodifiableList(repeats);
  }

  public boolean isEmpty() {
    return log.isEmpty() && tasks.isEmpty() && directedJobs.isEmpty() && events.isEmpty();
  }
}
