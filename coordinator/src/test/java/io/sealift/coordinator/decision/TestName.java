package io.sealift.coordinator.decision;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.site.IncrementalStateCheck;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The name {@code acme/web} in a cluster. The regions have stores, and can be down or slow. */
public final class TestName {
  public static final ImageNameId WEB = new ImageNameId(ACME, "web");

  public final FakeRegions cluster;
  public final TestStores stores;
  public final ImageVersions versions;

  /** The regions whose agents are silent. */
  public final Set<RegionId> down = new HashSet<>();

  /** The regions whose agents are heard, but do not finish their tasks. */
  public final Set<RegionId> slow = new HashSet<>();

  public TestName() {
    this(new FakeRegions());
  }

  public TestName(FakeRegions cluster) {
    this.cluster = cluster;
    stores = new TestStores(cluster);
    versions = new ImageVersions(cluster.state, WEB);
    for (AccountId id : List.of(ACME, BOLD)) {
      Account account = TestAccounts.account(id, AccountRole.OPERATOR);
      cluster.state.apply(account.key(), account);
    }
    work();
  }

  /** Also checks the views and the unsettled versions after each batch. */
  public TestName checked() {
    IncrementalStateCheck check = new IncrementalStateCheck(cluster.state);
    cluster.afterBatch =
        () -> {
          // The check reads everything, which is too slow in the few tests with a large state.
          if (cluster.state.size() < 400) {
            check.run();
          }
        };
    return this;
  }

  /** Lets the engine and the agents do all that they can do now. */
  public void work() {
    do {
      for (int turn = 0; turn < 2; turn++) {
        cluster.state.regions().stream()
            .filter(region -> !down.contains(region))
            .forEach(region ->
                cluster
                    .decider()
                    .agentRegistered(
                        TestAgents.agent("agent-" + region, region, 4, 4, cluster.now),
                        cluster.now));
        cluster.pass(Duration.ZERO);
      }
    } while (performOne());
  }

  private boolean performOne() {
    Optional<TaskMessage> next =
        cluster.tasks.stream()
            .filter(task ->
                !down.contains(task.head().region()) && !slow.contains(task.head().region()))
            .findFirst();
    next.ifPresent(task -> {
      cluster.tasks.remove(task);
      stores.perform(task);
    });
    return next.isPresent();
  }

  public void pass(Duration time) {
    cluster.now = cluster.now.plus(time);
    work();
  }

  public void stop(RegionId region) {
    down.add(region);
    pass(Duration.ofMinutes(1));
  }

  public void recover(RegionId region) {
    down.remove(region);
    slow.remove(region);
    pass(ReplicationReconciler.POLL_INTERVAL);
  }

  public ImportRequest request(
      String name, Optional<Boolean> encrypt, Optional<String> label, Optional<Integer> version) {
    String token = "t-" + cluster.next();
    return new ImportRequest(
        token,
        NORTH.value(),
        name,
        empty(),
        List.of(TestDigests.disk(200L << 20, token)),
        Optional.empty(),
        encrypt,
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        label,
        version,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  public TargetCopy uploaded(AccountId account, ImportRequest request) {
    CopyJobId job = cluster.accepted(account, submitImport(request));
    work();
    TargetCopy target = cluster.target(job, NORTH);
    assertThat(target.state()).isInstanceOf(TargetState.Creating.class);
    cluster.upload(target, target.snapshots().get(0), 0);
    return target;
  }

  public Image completed(TargetCopy upload) {
    stores.complete(upload);
    work();
    return cluster.image(upload);
  }

  public Image imported(AccountId account, ImportRequest request) {
    return completed(uploaded(account, request));
  }

  /** Imports the next version into the north. */
  public Image imported() {
    return imported(ACME, request("web", empty(), empty(), empty()));
  }

  public void imports(int count) {
    IntStream.range(0, count).forEach(i -> imported());
  }

  public void run(Command command) {
    cluster.done(ACME, command);
    work();
  }

  public void set(TestRule rule) {
    run(rule.command());
  }

  public static Command change(VersionAction action, String image) {
    return new ImageVersionCommand.ChangeVersion(image, action, false);
  }

  public void run(VersionAction action, String image) {
    run(change(action, image));
  }

  public static Command delete(String image, Optional<RegionId> region, boolean allVersions) {
    return new ImageVersionCommand.DeleteVersions(
        image,
        region.map(RegionId::value),
        allVersions,
        CatalogCommand.SnapshotRetention.DELETE,
        false);
  }

  public CopyRequest copy(String image, CopyTargetRequest target) {
    return new CopyRequest(
        "t-" + cluster.next(),
        NORTH.value(),
        Optional.of(image),
        empty(),
        List.of(target),
        empty(),
        empty(),
        Optional.empty(),
        empty());
  }

  public TargetCopy copied(String image, CopyTargetRequest target) {
    CopyJobId job = cluster.accepted(ACME, new Command.SubmitCopy(copy(image, target)));
    work();
    return cluster.target(job, new RegionId(target.region()));
  }

  /** Returns the refusal of a command, which must have changed nothing. */
  public String refusal(Command command) {
    int before = cluster.journal.size();
    String refusal = cluster.refusal(ACME, command);
    assertThat(cluster.journal.subList(before, cluster.journal.size())).hasSize(1);
    return refusal;
  }

  /** Returns 0 if no version is released. */
  public int latest() {
    return versions.latest().map(Version::number).orElse(0);
  }

  public Version version(int number) {
    return versions.find(number).orElseThrow();
  }

  public Image image(int number, RegionId region) {
    return versions.in(WEB.version(number), region).orElseThrow();
  }

  public List<Integer> availableIn(RegionId region) {
    return numbers(region, image -> image.status() == ImageStatus.AVAILABLE && stores.has(image));
  }

  public List<Integer> copiedTo(RegionId region) {
    return numbers(region, Image::isBeingCreated);
  }

  private List<Integer> numbers(RegionId region, Predicate<Image> fits) {
    return cluster.state.all(Image.class, Image.KIND).stream()
        .filter(image -> image.version().nameId().equals(WEB) && image.region().equals(region))
        .filter(fits)
        .map(image -> image.version().number())
        .sorted()
        .toList();
  }

  public List<CopyJob> jobs() {
    return List.copyOf(cluster.state.all(CopyJob.class, CopyJob.KIND));
  }

  /** Returns the numbers in the order in which their copies to a region began. */
  public List<Integer> copiesTo(RegionId region) {
    return cluster.journal.stream()
        .flatMap(record -> record.getValue().stream())
        .filter(Image.class::isInstance)
        .map(Image.class::cast)
        .filter(image -> image.region().equals(region) && image.status() == ImageStatus.AVAILABLE)
        .map(image -> image.version().number())
        .distinct()
        .toList();
  }

  /** Returns the events about versions, as {@code released 2}. */
  public List<String> events() {
    String prefix = "io.sealift.version.";
    return cluster.events.stream()
        .filter(event -> event.type().startsWith(prefix))
        .map(event -> event.type().substring(prefix.length()) + " " + event.data().get("version"))
        .toList();
  }

  public void share(Image image, boolean shared) {
    List<String> other = List.of(BOLD.value());
    run(
        new CatalogCommand.ShareImage(
            image.region().value(),
            image.imageId().value(),
            shared ? other : List.of(),
            shared ? List.of() : other));
  }

  public KeyId key(RegionId region, String name) {
    cluster.done(ACME, new Command.CreateKey(region.value(), empty(), empty(), Optional.of(name)));
    TaskMessage.ChangeKey task = cluster.take(TaskMessage.ChangeKey.class);
    cluster.perform(task);
    return task.keyId();
  }

  /** Returns why the rule does not copy a version now. */
  public String waitingReason(int number, RegionId region) {
    ReplicationPlanner planner =
        new ReplicationPlanner(
            versions,
            versions.rule().orElseThrow(),
            cluster.policy.catalog(),
            any -> !down.contains(any),
            (source, target) -> Reachability.UNKNOWN,
            cluster.now);
    ReplicationPlanner.Blocked blocked =
        (ReplicationPlanner.Blocked) planner.status(WEB.version(number), region);
    return blocked
        .remedy()
        .map(remedy -> remedy.appendTo(blocked.reason()))
        .orElse(blocked.reason());
  }

  /**
   * Makes a request as an administrator, and lets the cluster work. Returns the refusal, or an
   * empty text.
   */
  public String administer(Command command) {
    if (cluster.state.account(Account.FIRST_ADMINISTRATOR).isEmpty()) {
      Account root =
          new Account(
              Account.FIRST_ADMINISTRATOR,
              AccountRole.ADMINISTRATOR,
              List.of(new Account.StoredAccessKey("ak-root", "sealed", true)),
              cluster.now);
      cluster.state.apply(root.key(), root);
    }
    CommandOutcome outcome = cluster.command(Account.FIRST_ADMINISTRATOR, command);
    work();
    return outcome.refusal().map(Refusal::message).orElse("");
  }

  /** Returns why a target waits, or an empty text. */
  public String waitingReason(TargetCopy target) {
    return new JobReader(new ProgressAggregator(), new LiveAgents(), Duration.ZERO)
        .job(cluster.state, ACME, target.jobId(), cluster.now).orElseThrow().targets().stream()
            .filter(shown -> shown.region().equals(target.region()))
            .flatMap(shown -> shown.waitingReason().stream())
            .map(TargetJson.FailureJson::message)
            .findFirst()
            .orElse("");
  }
}
