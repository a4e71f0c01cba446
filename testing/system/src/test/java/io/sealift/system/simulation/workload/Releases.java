package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.workload.VersionList.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** The image's owner changes its rule, and releases, rolls back and pins its versions. */
final class Releases implements Feature {
  private final World world;
  private final Simulation simulation;
  private final Requests requests;
  private final Builds builds;
  private final Set<Integer> withdrawn = new HashSet<>();
  private final Set<Integer> withdrawnBeforeRestore = new HashSet<>();

  /** The versions that were skipped, or that have waited for an approval. */
  private final Set<Integer> held = new HashSet<>();

  private final Set<Integer> heldBeforeRestore = new HashSet<>();

  Releases(World world, Requests requests, Builds builds) {
    this.builds = builds;
    this.world = world;
    this.simulation = world.simulation();
    this.requests = requests;
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action("change the rule", this::changeRule),
        new Action(
            "set a forgotten rule again", 6, () -> versions().rule().isEmpty() && changeRule()),
        new Action(
            "release",
            4,
            () ->
                release(
                    versions().waiting().filter(row -> row.status() == Status.READY).findFirst(),
                    false)),
        new Action(
            "publish an urgent fix",
            4,
            () -> builds.publish() && release(versions().waiting().findFirst(), true)),
        // Separate actions rarely come in this order, which tests the rule's longest wait.
        new Action(
            "publish during a branch's long absence",
            2,
            () -> new Faults(world).longAbsence() && builds.publish()),
        new Action("force a release", 6, () -> release(versions().waiting().findFirst(), true)),
        new Action("release an old or withdrawn version", () -> release(any(), false)),
        new Action(
            "roll back",
            4,
            () ->
                withdraw(
                    "rollback",
                    VersionApi.ROLLBACK_VERSION,
                    versions()
                        .released()
                        .findFirst()
                        .filter(row -> versions().released().count() > 1))),
        new Action(
            "take the pilots back",
            () ->
                !versions().pilots().isEmpty()
                    && withdraw(
                        "rollback", VersionApi.ROLLBACK_VERSION, versions().waiting().findFirst())),
        new Action("withdraw", () -> withdraw("withdraw", VersionApi.WITHDRAW_VERSION, any())),
        new Action("pin or unpin", this::togglePin));
  }

  boolean changeRule() throws InterruptedException {
    Map<String, Object> options = new TreeMap<>();
    options.put("allRegions", true);
    options.put("transfer", simulation.pick(List.of("auto", "compact", "plain")));
    int keep = simulation.random().nextInt(5);
    options.putAll(keep == 0 ? Map.of("keepAll", true) : Map.of("keep", keep));
    long grace = simulation.pick(List.of(0L, 3600L, 86_400L));
    options.put("graceSeconds", grace);
    options.put("maxWaitSeconds", simulation.pick(List.of(3600L, 86_400L)));
    String pilot = world.anyBranch().region().value();
    String optional = world.anyBranch().region().value();
    options.put(
        "optional",
        simulation.chance(30) && !optional.equals(pilot) ? List.of(optional) : List.of());
    boolean isManual = simulation.chance(50);
    boolean hasPilot = isManual && simulation.chance(80);
    options.put("manual", isManual);
    options.put("pilots", hasPilot ? List.of(pilot) : List.of());
    options.putAll(
        hasPilot && simulation.chance(60)
            ? Map.of("releaseAfterSeconds", simulation.pick(List.of(0L, 3600L)))
            : Map.of("releaseAfterNever", true));
    var request =
        new Requests.Request(
            "replicate " + options,
            "rule",
            state ->
                VersionList.of(state)
                    .rule()
                    .filter(rule ->
                        rule.manual() == isManual
                            && rule.keep().orElse(0) == keep
                            && rule.graceSeconds() == grace)
                    .isPresent());
    return requests.send(request, VersionApi.REPLICATE_NAME, ruleChange(options)).isPresent();
  }

  /** Builds the request from its JSON fields, because most of its many fields are absent. */
  static VersionApi.RuleChange ruleChange(Map<String, Object> options) {
    Map<String, Object> fields = new TreeMap<>(options);
    fields.put("name", World.IMAGE);
    return StrictJson.mapper().convertValue(fields, VersionApi.RuleChange.class);
  }

  private VersionList versions() {
    return VersionList.of(world.state());
  }

  private Optional<Row> any() {
    List<Row> all = versions().newestFirst().filter(Row::isFinished).toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(simulation.pick(all));
  }

  private boolean release(Optional<Row> version, boolean force) throws InterruptedException {
    // A later rollback may skip the version, and a site may prove a forgotten withdrawal.
    return change(
        force ? "release --force" : "release",
        VersionApi.RELEASE_VERSION,
        version,
        "status",
        row ->
            row.status() == Status.RELEASED
                || row.status() == Status.SKIPPED
                || (row.status() == Status.WITHDRAWN
                    && withdrawnBeforeRestore.contains(row.number())));
  }

  private boolean withdraw(
      String verb, ApiRoute<VersionApi.VersionChange, NameJson> route, Optional<Row> version)
      throws InterruptedException {
    version.ifPresent(row -> withdrawn.add(row.number()));
    return change(verb, route, version, "status", row -> row.status() == Status.WITHDRAWN);
  }

  private boolean togglePin() throws InterruptedException {
    Optional<Row> version = any();
    return version.filter(Row::isPinned).isPresent()
        ? change("unpin", VersionApi.UNPIN_VERSION, version, "pin", row -> !row.isPinned())
        : change("pin", VersionApi.PIN_VERSION, version, "pin", Row::isPinned);
  }

  private boolean change(
      String verb,
      ApiRoute<VersionApi.VersionChange, NameJson> route,
      Optional<Row> version,
      String field,
      Predicate<Row> effect)
      throws InterruptedException {
    if (version.isEmpty()) {
      return false;
    }
    int number = version.get().number();
    String name = VersionList.name(number);
    AtomicBoolean isDeleted = new AtomicBoolean();
    var request =
        new Requests.Request(
            verb + " " + name,
            field + " of " + name,
            state -> {
              // A request ends with its version. A later restore may find that version's files
              // again.
              Optional<Row> row = VersionList.of(state).row(number);
              isDeleted.compareAndSet(false, row.isEmpty());
              return isDeleted.get() || effect.test(row.orElseThrow());
            });
    return requests
        .send(request, route, new VersionApi.VersionChange(name, verb.endsWith("--force")))
        .isPresent();
  }

  @Override
  public void check() {
    versions()
        .newestFirst()
        .filter(row -> row.status() == Status.SKIPPED || row.status() == Status.READY)
        .forEach(row -> held.add(row.number()));
  }

  @Override
  public void stateWasRestored() {
    heldBeforeRestore.addAll(held);
    withdrawnBeforeRestore.addAll(withdrawn);
  }

  @Override
  public void heal() throws InterruptedException {
    if (versions().rule().isEmpty()) {
      var _ = changeRule();
    } else {
      var _ =
          release(
              versions()
                  .waiting()
                  .filter(row -> row.status() == Status.READY)
                  .findFirst()
                  .filter(this::needsApproval),
              false);
    }
  }

  /**
   * No rule releases a version that waited when its rule was relaxed. After a restore, no automatic
   * rule releases a version that the lost journal had held back.
   */
  private boolean needsApproval(Row row) {
    ReplicationRule rule = versions().rule().orElseThrow();
    return row.isHeld()
        || (rule.manual()
            ? rule.releaseAfterSeconds().isEmpty()
            : heldBeforeRestore.contains(row.number()));
  }

  @Override
  public List<String> unfinished() {
    VersionList versions = versions();
    List<String> open = new ArrayList<>();
    versions.waiting().forEach(row -> open.add("not released: " + row));
    Optional<Integer> keep = versions.rule().flatMap(ReplicationRule::keep);
    List<Row> kept =
        versions
            .released()
            .filter(row -> !row.stored().isEmpty())
            .limit(keep.orElse(Integer.MAX_VALUE))
            .toList();
    kept.stream()
        .filter(row -> !row.usable().containsAll(world.state().regions()))
        .forEach(row -> open.add("not in all regions: " + row));
    versions.rows().headMap(versions.latest()).values().stream()
        .filter(row ->
            keep.isPresent() && !kept.contains(row) && !row.isPinned() && !row.stored().isEmpty())
        .forEach(row -> open.add("not deleted: " + row));
    return open;
  }
}
