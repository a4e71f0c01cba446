package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.TestCommands.submitImport;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.decision.batch.TaskLiveness;
import io.sealift.coordinator.decision.message.TaskMessageFactory;
import io.sealift.coordinator.decision.message.TaskTicketIssuer;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.IdSource;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A decider with a state, a clock, and agents that do what the test says. */
public final class FakeRegions {
  public static final RegionId NORTH = new RegionId("north-1");
  public static final RegionId SOUTH = new RegionId("south-1");
  public static final RegionId WEST = new RegionId("west-1");
  public static final AccountId ACME = new AccountId("acme");
  public static final AccountId BOLD = new AccountId("bold");
  private static final AgentId AGENT = new AgentId("agent-1");

  private static final long DATA_BYTES = 100;

  public final ClusterState state = new ClusterState();
  public final List<Map.Entry<String, Optional<Entity>>> journal = new ArrayList<>();
  public final List<TaskMessage> tasks = new ArrayList<>();
  public final List<JobEventMessage> events = new ArrayList<>();
  public Instant now = Instant.parse("2026-01-01T00:00:00Z");
  public Duration clockError = Duration.ZERO;
  public BatchChanges last = new BatchChanges(state, now);
  public final EnginePolicy policy;
  private final Map<String, TransferTicket> signed = new HashMap<>();
  private EngineDecider decider;
  Consumer<ReportMessage> reports = this::report;
  public int drawn;
  public Runnable afterBatch = () -> {};

  /**
   * Whether an agent that has prepared a copy also takes its next task, and finds nothing equal.
   */
  public boolean endsLinksAtOnce = true;

  /** Whether each snapshot with an older version is committed as using that version's files. */
  public boolean sharesFiles;

  /** The version of the key that wraps the next data keys. */
  public int keyVersion = 1;

  String wrappedBlob = "wrapped";

  IdSource ids = () -> Long.toString(1_000_000 + ++drawn);

  public FakeRegions() {
    this(TestPolicies.defaults(Set.of(NORTH, SOUTH, WEST)));
  }

  public FakeRegions(EnginePolicy policy) {
    this.policy = policy;
    this.decider = new EngineDecider(policy, this::next, TestSigner.SIGNER.verifier());
    claim();
  }

  public String next() {
    return ids.next();
  }

  public EngineDecider decider() {
    return decider;
  }

  /** Another coordinator decides from now on. It knows the journal, but no agent yet. */
  public void takeOver(EnginePolicy settings) {
    decider = new EngineDecider(settings, this::next, TestSigner.SIGNER.verifier());
    claim();
  }

  private void claim() {
    BatchChanges changes = new BatchChanges(state, now);
    decider.ownershipClaimed(changes, now);
    journal.addAll(changes.records().entrySet());
  }

  /** Ends a batch of one input, as the engine does. */
  public void decided(BatchChanges changes) {
    decider.advance(changes, now.plus(clockError));
    last = changes;
    afterBatch.run();
    events.addAll(changes.events());
    changes.records().forEach((key, entity) -> journal.add(Map.entry(key, entity)));
    var tickets =
        new TaskTicketIssuer(this::sign, now.plus(clockError), EnginePolicy.TICKET_VALIDITY);
    TaskMessageFactory factory = new TaskMessageFactory(state, tickets, TestSigner.SIGNER);
    changes.tasks().forEach(task -> factory.of(task).ifPresent(tasks::add));
  }

  private String sign(TransferTicket ticket) {
    String text = "ticket " + signed.size();
    signed.put(text, ticket);
    return text;
  }

  /** The older version that the task's ticket names for patches. */
  public Optional<TransferTicket.PatchBase> pairOf(TaskMessage.CopySegment task) {
    return ticketOf(task).older();
  }

  TransferTicket.Pull ticketOf(TaskMessage.CopySegment task) {
    return (TransferTicket.Pull) Objects.requireNonNull(signed.get(task.pullTicket()));
  }

  public void pass(Duration time) {
    now = now.plus(time);
    decided(new BatchChanges(state, now));
  }

  /** Time passes, and the region's agents are heard all the time. */
  public void listen(Duration time, RegionId region, int slots, int freeSlots) {
    for (long second = 0; second < time.toSeconds(); second++) {
      pass(Duration.ofSeconds(1));
      agents(region, slots, freeSlots);
    }
  }

  void joined(RegionId region) {
    BatchChanges changes = new BatchChanges(state, now);
    decider.agentJoined(changes, region, now);
    decided(changes);
  }

  public void agents(RegionId region, int slots, int freeSlots) {
    agent(region, AGENT.value() + region, slots, freeSlots);
  }

  public void agent(RegionId region, String id, int slots, int freeSlots) {
    agent(TestAgents.agent(id, region, slots, freeSlots, now));
  }

  public void agent(AgentRegistered registration) {
    decider.agentRegistered(registration, now);
    decided(new BatchChanges(state, now));
  }

  public CommandOutcome command(AccountId account, Command command) {
    return command(new CommandMessage("c-" + next(), account, command, Optional.empty()));
  }

  public CommandOutcome command(CommandMessage message) {
    BatchChanges changes = new BatchChanges(state, now);
    decider.command(changes, message, now.plus(clockError));
    decided(changes);
    return state.find(CommandOutcome.class, CommandOutcome.key(message.commandId())).orElseThrow();
  }

  public CopyJobId accepted(AccountId account, Command command) {
    CommandOutcome outcome = command(account, command);
    return new CopyJobId(outcome.subject().orElseThrow(() -> new AssertionError(outcome)));
  }

  public void done(AccountId account, Command command) {
    assertThat(command(account, command).refusal()).isEmpty();
  }

  public String refusal(AccountId account, Command command) {
    CommandOutcome outcome = command(account, command);
    Refusal refusal = outcome.refusal().orElseThrow(() -> new AssertionError(outcome));
    return refusal.code() + " " + refusal.message();
  }

  public void request(AccountId account, CopyRequest request) {
    BatchChanges changes = new BatchChanges(state, now);
    var sent = new RefusedRequest.RecordPosition(0, 7, empty());
    decider.request(changes, account, request, sent, now.plus(clockError));
    decided(changes);
  }

  public void report(ReportMessage message) {
    report(List.of(message));
  }

  void report(List<ReportMessage> messages) {
    BatchChanges changes = new BatchChanges(state, now);
    messages.forEach(message -> decider.report(changes, message, now.plus(clockError)));
    decided(changes);
  }

  /** Does every task there is, and what follows from it. */
  public void work() {
    while (!tasks.isEmpty()) {
      perform(tasks.remove(0));
    }
  }

  public <T extends TaskMessage> T take(Class<T> type) {
    T task = all(type).findFirst().orElseThrow(() -> new AssertionError("no such task: " + tasks));
    tasks.remove(task);
    return task;
  }

  public <T extends TaskMessage> Stream<T> all(Class<T> type) {
    return tasks.stream().filter(type::isInstance).map(type::cast);
  }

  public AttemptId attempt() {
    return new AttemptId(AttemptId.PREFIX + next());
  }

  public void perform(TaskMessage task) {
    AttemptId attempt = attempt();
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      List<PreparedSnapshot> prepared =
          prepare.snapshots().stream().map(plan -> prepared(plan.snapshotId())).toList();
      reports.accept(new ReportMessage.TargetPrepared(task.head(), attempt, AGENT, prepared));
      while (endsLinksAtOnce && all(TaskMessage.LinkSegments.class).findAny().isPresent()) {
        perform(take(TaskMessage.LinkSegments.class));
      }
    } else if (task instanceof TaskMessage.LinkSegments) {
      reports.accept(new ReportMessage.LinkingEnded(task.head(), attempt, AGENT));
    } else if (task instanceof TaskMessage.CopySegment copy) {
      SegmentReceipt receipt = receipt(copy.segment(), attempt, DATA_BYTES);
      reports.accept(
          new ReportMessage.SegmentSealed(
              task.head(), attempt, AGENT, copy.snapshot().snapshotId(), receipt));
    } else if (task instanceof TaskMessage.CommitTarget commit) {
      reports.accept(
          new ReportMessage.TargetCommitted(
              task.head(),
              attempt,
              AGENT,
              commit.snapshots().stream().map(this::committed).toList()));
    } else if (task instanceof TaskMessage.DeleteSnapshots delete) {
      reports.accept(
          new ReportMessage.SnapshotsDeleted(task.head(), attempt, AGENT, delete.snapshots()));
    } else if (task instanceof TaskMessage.ChangeKey change) {
      KeyState wanted =
          switch (change.action()) {
            case DISABLE, CANCEL_DELETION -> KeyState.DISABLED;
            case SCHEDULE_DELETION -> KeyState.PENDING_DELETION;
            default -> KeyState.ENABLED;
          };
      reports.accept(keyChanged(task.head(), change.keyId(), change.account(), wanted));
    } else if (task instanceof TaskMessage.VerifySnapshots) {
      reports.accept(
          new ReportMessage.SnapshotsVerified(task.head(), attempt, AGENT, 1, 1, List.of()));
    }
  }

  CommittedSnapshot committed(SnapshotToCommit commit) {
    SnapshotId id = commit.plan().snapshotId();
    CommittedSnapshot whole =
        CommittedSnapshot.of(
            id, commit.plan().geometry(), state.segments().of(id).values(), "ab".repeat(32), 1);
    return sharesFiles && state.snapshot(id).flatMap(Snapshot::base).isPresent()
        ? whole.adding(1)
        : whole;
  }

  public ReportMessage keyChanged(TaskHeader head, KeyId key, AccountId owner, KeyState keyState) {
    return new ReportMessage.KeyChanged(
        head,
        attempt(),
        AGENT,
        TestKeys.unrotated(key, head.region(), Optional.of(owner), keyState, now));
  }

  PreparedSnapshot prepared(SnapshotId id) {
    return new PreparedSnapshot(
        id,
        new SealId(SealId.PREFIX + next()),
        new WrappedKey(new KeyId("key-1"), keyVersion, wrappedBlob));
  }

  public SegmentReceipt receipt(int segment, AttemptId attempt, long plainBytes) {
    return new SegmentReceipt(segment, attempt, 1, plainBytes, plainBytes + 4096, "ab".repeat(32));
  }

  void running(TaskMessage task, long bytesDone) {
    var attempt = new ReportMessage.RunningAttempt(task.head(), attempt(), bytesDone);
    report(new ReportMessage.AttemptsRunning(AGENT, task.head().region(), List.of(attempt)));
  }

  /** Returns an agent's report of an upload that is in the middle of a segment. */
  public ReportMessage uploading(TargetCopy target, long bytesDone) {
    TaskHeader head = new TaskHeader(new TaskId("t-up"), 1, target.jobId(), target.region());
    var attempt = new ReportMessage.RunningAttempt(head, new AttemptId("a-up"), bytesDone);
    return new ReportMessage.AttemptsRunning(AGENT, target.region(), List.of(attempt));
  }

  public void fail(TaskMessage task, FailureCode code) {
    report(
        new ReportMessage.AttemptFailed(
            task.head(), attempt(), AGENT, code, new UntrustedText("because")));
  }

  public void upload(TargetCopy target, SnapshotId snapshot, int segment) {
    TaskHeader head =
        new TaskHeader(new TaskId("t-up" + next()), 1, target.jobId(), target.region());
    report(
        new ReportMessage.SegmentSealed(
            head, attempt(), AGENT, snapshot, receipt(segment, attempt(), DATA_BYTES)));
  }

  public KeyId key(AccountId account, RegionId region) {
    accepted(account, new Command.CreateKey(region.value(), empty(), empty(), empty()));
    TaskMessage.ChangeKey task = take(TaskMessage.ChangeKey.class);
    perform(task);
    return task.keyId();
  }

  public ImportRequest importRequest(
      String token, Optional<Boolean> encrypt, Optional<String> key) {
    return TestImages.upload(token, encrypt, key);
  }

  public TargetCopy creatingImport(AccountId account, String token, Optional<Boolean> encrypt) {
    return creatingImport(account, importRequest(token, encrypt, empty()));
  }

  public TargetCopy creatingImport(AccountId account, ImportRequest request) {
    CopyJobId job = accepted(account, submitImport(request));
    perform(take(TaskMessage.PrepareTarget.class));
    return target(job, NORTH);
  }

  /** An available image of 4 segments of which these hold data. */
  public Image image(
      AccountId account, String token, Optional<Boolean> encrypt, Integer... segments) {
    TargetCopy target = creatingImport(account, token, encrypt);
    List.of(segments).forEach(segment -> upload(target, target.snapshots().get(0), segment));
    done(account, complete(target, segments));
    perform(take(TaskMessage.CommitTarget.class));
    return image(target);
  }

  public Image image(Integer... segments) {
    return image(ACME, "import-" + next(), empty(), segments);
  }

  public static CopyTargetRequest to(RegionId region) {
    return CopyTargetRequest.to(region);
  }

  public static CopyTargetRequest to(
      RegionId region, Optional<Boolean> encrypt, Optional<String> key) {
    return new CopyTargetRequest(
        region.value(), encrypt, key, empty(), empty(), empty(), empty(), empty(), empty());
  }

  public static CopyRequest copy(String token, Image image, CopyTargetRequest... targets) {
    return copy(token, image, 5, empty(), targets);
  }

  static CopyRequest copy(
      String token, Image image, int priority, Optional<Long> rate, CopyTargetRequest... targets) {
    String region = image.region().value();
    Optional<String> id = Optional.of(image.imageId().value());
    List<CopyTargetRequest> to = List.of(targets);
    return new CopyRequest(
        token, region, id, empty(), to, Optional.of(priority), rate, Optional.empty(), empty());
  }

  /** A copy with segments that can be dispatched. */
  public TargetCopy creating(CopyRequest request, AccountId account) {
    CopyJobId job = accepted(account, new Command.SubmitCopy(request));
    RegionId region = new RegionId(request.targets().get(0).region());
    perform(take(TaskMessage.PrepareTarget.class));
    return target(job, region);
  }

  public CommandOutcome control(CopyJobId job, Command.Action action) {
    return command(ACME, new Command.ControlJob(job, empty(), action));
  }

  public CopyJob job(CopyJobId job) {
    return state.find(CopyJob.class, CopyJob.KIND + job).orElseThrow();
  }

  public TargetCopy target(CopyJobId job, RegionId region) {
    return state.find(TargetCopy.class, TargetCopy.KIND + new TargetId(job, region)).orElseThrow();
  }

  public TargetCopy again(TargetCopy target) {
    return target(target.jobId(), target.region());
  }

  public Image image(TargetCopy target) {
    return state.find(Image.class, Image.KIND + target.imageId().orElseThrow()).orElseThrow();
  }

  public Snapshot snapshot(TargetCopy target) {
    return state.find(Snapshot.class, Snapshot.KIND + target.snapshots().get(0)).orElseThrow();
  }

  public Operation operation(CopyJobId id) {
    return state.find(Operation.class, Operation.KIND + id).orElseThrow();
  }

  public Optional<RegionKey> key(KeyId id) {
    return state.find(RegionKey.class, RegionKey.KIND + id);
  }

  /** For tests that call one decider directly. */
  public DecisionContext context(BatchChanges changes) {
    return new DecisionContext(
        changes,
        decider.policy(),
        decider.roster(),
        new TaskLiveness(),
        this::next,
        TestSigner.SIGNER.verifier(),
        now);
  }
}
