package io.sealift.system.simulation.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestCommands;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.consequence.ConsequenceDecider;
import io.sealift.coordinator.site.IncrementalStateCheck;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.Refusal;
import io.sealift.system.simulation.request.RandomRequests.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One seed: requests, faults and the agents' work in random order. Confined to one thread. */
final class RequestRun {
  private static final int STEPS = 150;
  private static final int ALL_TASKS = 500;
  private static final int INDEX_CHECK_INTERVAL = 8;
  private static final int TRACE_LINES = 25;

  private final FakeRegions cluster = new FakeRegions();
  private final Sites sites = new Sites(cluster);
  private final IncrementalStateCheck views = new IncrementalStateCheck(cluster.state);
  private final Set<Object> reached = new HashSet<>();
  private final List<String> trace = new ArrayList<>();
  private final long seed;
  private final Dice dice;
  private final ConsequenceOracle oracle;
  private final RandomRequests requests;
  private boolean hasBackup;
  private int sentCount;

  RequestRun(long seed) {
    this.seed = seed;
    dice = new Dice(seed);
    Stream.of(
            TestAccounts.account(Account.FIRST_ADMINISTRATOR, AccountRole.ADMINISTRATOR),
            TestAccounts.account(FakeRegions.ACME, AccountRole.OPERATOR, "ak-acme", "ak-ci"),
            TestAccounts.account(FakeRegions.BOLD, AccountRole.OPERATOR))
        .forEach(account -> cluster.state.apply(account.key(), account));
    oracle = new ConsequenceOracle(cluster.state, sites);
    requests = new RandomRequests(cluster, dice, oracle::now);
    cluster.afterBatch =
        () -> {
          if (!cluster.last.isEmpty()) {
            oracle.checkWork();
          }
        };
  }

  /** Returns the types of the accepted commands, and the events that have occurred. */
  @SuppressWarnings("checkstyle:IllegalCatch") // Any defect of a decider must name its seed.
  Set<Object> run() {
    try {
      for (int i = 0; i < STEPS; i++) {
        step();
      }
      sites.startAll();
      finishWork();
      pass(Duration.ofDays(2));
      finishWork();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "%s%nRepeat it with -Dsealift.simulation.seed=%d. The last steps:%n%s"
              .formatted(
                  e.getMessage(),
                  seed,
                  String.join(
                      "\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()))),
          e);
    }
    reached.addAll(oracle.seen);
    return reached;
  }

  private void step() {
    try {
      if (dice.chance(15)) {
        disturb();
      } else {
        send(requests.next());
      }
    } catch (Dice.NothingToPickException _) {
      return;
    }
    if (dice.chance(45)) {
      finishWork();
    } else if (dice.chance(40)) {
      sites.work(dice.pick(List.of(1, 2, 4)));
    }
  }

  private void disturb() {
    RegionId region = dice.pick(oracle.now().regions());
    int choice = dice.pick(IntStream.range(0, 30).boxed());
    trace.add("disturbance %d in %s".formatted(choice, region));
    switch (choice) {
      case 0, 1, 2, 3, 4 -> sites.stop(region);
      case 5, 6, 7, 8, 9 -> sites.startAll();
      case 10 -> sites.loseStore(region);
      case 11 -> sites.loseKeyRing(region);
      case 12 -> {
        sites.damage(
            dice.pick(
                oracle
                    .now()
                    .all(Snapshot.class)
                    .filter(disk -> disk.status() == Snapshot.Status.AVAILABLE)));
        oracle.observe();
      }
      case 13, 14 -> sites.failTask();
      case 15, 16, 17 -> {
        sites.backUp();
        oracle.backUp();
        hasBackup = true;
      }
      case 18, 19 -> restore();
      default -> pass(Duration.ofMinutes(dice.pick(List.of(1, 11, 11, 130))));
    }
  }

  private void restore() {
    if (hasBackup) {
      trace.add("restore");
      sites.restore();
      oracle.checkRestore();
      pass(Duration.ofMinutes(1));
    }
  }

  private void pass(Duration time) {
    trace.add("pass " + time);
    cluster.now = cluster.now.plus(time);
    sites.settle();
  }

  private void finishWork() {
    sites.work(ALL_TASKS);
    List<TargetCopy> uploads =
        oracle
            .now()
            .all(TargetCopy.class)
            .filter(target -> target.imported() && target.state() instanceof TargetState.Creating)
            .toList();
    for (TargetCopy upload : dice.some(80, uploads)) {
      cluster.upload(upload, upload.snapshots().getFirst(), 0);
      send(new Sent(upload.account(), TestCommands.complete(upload, 0)));
    }
    sites.work(ALL_TASKS);
  }

  /** Sends the request as a dry run and for real, and lets the rules react to it. */
  private void send(Sent sent) {
    // The rules poll every few seconds, so nothing else is due when the request arrives.
    cluster.now = cluster.now.plusSeconds(11);
    sites.settle();
    trace.add(
        sent.caller() + " " + sent.command().toString().replaceAll("\\w+=Optional.empty,? ?", ""));
    CommandOutcome shown = dryRun(sent);
    Optional<String> digest =
        shown.consequences().map(ConsequenceList::consequencesDigest).filter(_ -> dice.chance(50));
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    CommandOutcome outcome = decide(changes, sent, new Conditions(false, List.of(), digest));
    ConsequenceList listed =
        outcome.consequences().orElseGet(() -> ConsequenceDecider.summarize(List.of()));
    trace.add(
        "  "
            + outcome
                .refusal()
                .map(Refusal::message)
                .orElseGet(() ->
                    listed.consequences().stream().map(Consequence::text).toList().toString()));
    if (outcome.refusal().isPresent()) {
      requireOnlyOutcome(changes, outcome);
      if (shown.refusal().isEmpty()) {
        assertThat(digest).as("the digest of a refused request whose dry run passed").isEmpty();
        assertThat(shown.consequences().orElseThrow().subjects(Consequence.Kind.LATEST_CHANGES))
            .isNotEmpty();
      }
    } else {
      assertThat(shown.consequences()).as("the dry run's list").contains(listed);
      reached.add(sent.command().getClass());
      oracle.checkRequest(
          new ConsequenceOracle.Request(
              sent.caller(), sent.command(), outcome.subject().orElse(""), listed));
    }
    cluster.decided(changes);
    sites.settle();
    oracle.endRequest();
    // A wrong index stays wrong, so this slow check need not follow each request.
    if (++sentCount % INDEX_CHECK_INTERVAL == 0) {
      checkIndexes();
    }
  }

  /** A review undoes and repeats the request's changes, which must leave every index right. */
  private void checkIndexes() {
    views.run();
    ClusterState replayed = new ClusterState();
    oracle.now().records().forEach(replayed::apply);
    assertThat(indexed(cluster.state)).as("the indexes").isEqualTo(indexed(replayed));
  }

  private List<Object> indexed(ClusterState state) {
    List<Object> answers = new ArrayList<>();
    answers.add(Set.copyOf(state.names().withRules()));
    answers.add(state.accessKeys().withRunningJobs());
    for (Image image : oracle.now().all(Image.class).toList()) {
      answers.add(Set.copyOf(state.names().images(image.version())));
      answers.add(state.names().versionCount(image.version().nameId()));
      answers.add(state.shares().covering(image.version()).collect(Collectors.toSet()));
      answers.add(Set.copyOf(state.images().usingSnapshot(image.snapshots().getFirst())));
    }
    for (RegionId region : Sites.REGIONS) {
      answers.add(Set.copyOf(state.images().in(region)));
      answers.add(Set.copyOf(state.snapshots().in(region)));
      answers.add(Set.copyOf(state.references().keysIn(region)));
      answers.add(state.references().targetsIn(region).collect(Collectors.toSet()));
      answers.add(state.usage().of(FakeRegions.ACME, region));
    }
    return answers;
  }

  private CommandOutcome dryRun(Sent sent) {
    Map<String, Entity> before = cluster.state.entities();
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    CommandOutcome outcome = decide(changes, sent, Conditions.NONE.asDryRun());
    requireOnlyOutcome(changes, outcome);
    changes.undo(BatchChanges.Savepoint.START);
    assertThat(cluster.state.entities().equals(before)).as("a dry run changes no record").isTrue();
    return outcome;
  }

  private static void requireOnlyOutcome(BatchChanges changes, CommandOutcome outcome) {
    assertThat(changes.records()).containsOnlyKeys(outcome.key());
    assertThat(
            List.of(
                changes.tasks(),
                changes.events(),
                changes.directedJobs(),
                changes.rights().keySet()))
        .allMatch(Collection::isEmpty);
  }

  private CommandOutcome decide(BatchChanges changes, Sent sent, Conditions conditions) {
    String id = "c-" + cluster.next();
    var message =
        new CommandMessage(
            id, sent.caller(), sent.command(), sent.accessKey(), Optional.of(conditions));
    cluster.decider().command(changes, message, cluster.now);
    return cluster.state.find(CommandOutcome.class, CommandOutcome.key(id)).orElseThrow();
  }
}
