package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.consequence.NameOutlook.VersionFacts;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.RequestFingerprint;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.Consequence.Kind;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reviews a command that has just been carried out in the batch. Every request of every API passes
 * here. The review looks at the changes and not at the command, so it also covers a new command.
 *
 * @param savepoint the position in the batch just before the command
 */
public record ConsequenceDecider(
    DecisionContext context, BatchChanges.Savepoint savepoint, AccountId caller, Command command)
    implements Decider {
  /** Keeps the outcome of a command far below the size limit of a journal record. */
  private static final int MAX_LISTED = 100;

  /**
   * Returns the savepoint for the review of a command that is about to run. The journal records the
   * length of an absence only every few minutes, but a changed wait or hub needs the exact one.
   */
  public static BatchChanges.Savepoint prepare(DecisionContext context, Command command) {
    BatchChanges changes = context.changes();
    if (command instanceof ImageVersionCommand.Replicate || command instanceof RegionCommand) {
      List.copyOf(changes.state().all(RegionAbsence.class, RegionAbsence.KIND))
          .forEach(absence -> changes.putIfChanged(absence.notedAt(changes.time())));
    }
    return changes.savepoint();
  }

  /**
   * Holds back the releases that the command would cause in passing, and returns its consequences.
   *
   * @throws RefusedException if the sender has not seen the current revisions, or if the command
   *     has a consequence besides its purpose that cannot be left out and that the sender has not
   *     stated
   */
  public ConsequenceList review(Conditions conditions) {
    requireSeenRevisions(conditions.revisions());
    if (command instanceof ImageVersionCommand.ReportHost
        || command instanceof ImageVersionCommand.HostsHeard) {
      // What a host's report sets off is the work of a rule, and hosts report often.
      return summarize(List.of());
    }
    holdUnintendedReleases();
    List<Consequence> list = new ArrayList<>();
    for (NameConsequences name : compareNames()) {
      if (!conditions.dryRun() && conditions.consequences().isEmpty()) {
        requireLatestStays(name);
      }
      if (name.prefix().isEmpty() || isAdministrator()) {
        list.addAll(name.list());
      }
    }
    list.addAll(RightConsequences.since(changes(), savepoint));
    list.addAll(keyConsequences());
    list.addAll(stoppedDisks());
    return summarize(list);
  }

  private boolean isAdministrator() {
    return state()
        .account(caller)
        .filter(account -> account.role() == AccountRole.ADMINISTRATOR)
        .isPresent();
  }

  /** Runs after the command, so that a caller without the right learns nothing about an object. */
  private void requireSeenRevisions(List<String> seen) {
    if (seen.isEmpty()) {
      return;
    }
    Map<String, String> edited =
        changes().readAt(savepoint, () -> new Revisions(state()).editedBy(caller, command));
    if (edited.isEmpty()) {
      throw Revisions.notApplicable();
    }
    edited.forEach((object, revision) -> {
      if (!seen.contains(revision)) {
        throw new RefusedException(RefusalReason.REVISION_CHANGED, "", object);
      }
    });
  }

  /** Returns the names that the command may have affected, each with its changed versions. */
  private SortedMap<ImageNameId, Set<Integer>> affectedNames() {
    SortedMap<ImageNameId, Set<Integer>> names = new TreeMap<>();
    Consumer<ImageNameId> addName = name -> names.putIfAbsent(name, new TreeSet<>());
    Consumer<VersionId> addVersion =
        id -> names.computeIfAbsent(id.nameId(), _ -> new TreeSet<>()).add(id.number());
    boolean affectsAllRules = false;
    for (Entity entity : changes().touched(savepoint).toList()) {
      switch (entity) {
        case Image image -> addVersion.accept(image.version());
        case Version version -> addVersion.accept(version.id());
        case ImageNameRecord name -> addName.accept(name.id());
        case Region _,
            RegionSettings _,
            Account _,
            FollowingHost _,
            Restore _,
            UnconfirmedImageName _ ->
            affectsAllRules = true;
        default -> {}
      }
    }
    if (affectsAllRules) {
      state().names().withRules().stream()
          .filter(name -> new ImageVersions(state(), name).unreleased().findAny().isPresent())
          .forEach(addName);
    }
    return names;
  }

  private List<NameConsequences> compareNames() {
    SortedMap<ImageNameId, Set<Integer>> names = affectedNames();
    if (names.isEmpty()) {
      return List.of();
    }
    Function<ImageNameId, NameOutlook> outlook =
        name ->
            NameOutlook.of(
                new ImageVersions(state(), name), names.getOrDefault(name, Set.of()), now());
    List<ImageNameId> ids = List.copyOf(names.keySet());
    List<NameOutlook> before =
        changes().readAt(savepoint, () -> ids.stream().map(outlook).toList());
    return IntStream.range(0, ids.size())
        .mapToObj(i ->
            new NameConsequences(
                new ImageVersions(state(), ids.get(i)),
                ids.get(i).account().equals(caller) ? "" : ids.get(i).account() + "/",
                before.get(i),
                outlook.apply(ids.get(i))))
        .toList();
  }

  private void holdUnintendedReleases() {
    if (asksForRelease()) {
      return;
    }
    List<ReleaseGuard> guards =
        affectedNames().keySet().stream()
            .map(name -> new ImageVersions(state(), name))
            .map(versions -> ReleaseGuard.of(versions, now()))
            .toList();
    if (!guards.isEmpty()) {
      changes()
          .readAt(savepoint, () -> guards.stream().flatMap(ReleaseGuard::versionsToHold).toList())
          .forEach(versionLifecycle()::hold);
    }
  }

  /**
   * Whether the command's purpose is to approve a version, as a repeated import with a valid key
   * does.
   */
  private boolean asksForRelease() {
    return switch (command) {
      case ImageVersionCommand.ChangeVersion change ->
          change.action() == ImageVersionCommand.VersionAction.RELEASE;
      case ImageVersionCommand.SignVersion _, Command.ConfirmRestore _, Command.SubmitImport _ ->
          true;
      default -> false;
    };
  }

  /**
   * Refuses to send hosts back to an older version if the request names only one region's copy. The
   * ECS API, which always gives the region with the id, keeps its documented result.
   */
  private void requireLatestStays(NameConsequences name) {
    boolean deletesOneCopy =
        (command instanceof CatalogCommand.DeleteImage image && image.region().isEmpty())
            || (command instanceof ImageVersionCommand.DeleteVersions versions
                && versions.region().isPresent());
    Optional<VersionFacts> latest =
        name.before().released().filter(facts -> !facts.usable().isEmpty());
    if (deletesOneCopy
        && latest.isPresent()
        && name.after()
            .latest()
            .filter(older -> older.number() < latest.get().number())
            .isPresent()) {
      VersionId id = latest.get().version().id();
      throw RefusedException.conflict(
              "imageId",
              "this is the only copy of the latest version %s, so hosts would go back to %s"
                  .formatted(id, id.nameId().version(name.after().latestNumber())))
          .remedy("if you want that", "image delete", id);
    }
  }

  private List<Consequence> keyConsequences() {
    List<Consequence> list = new ArrayList<>();
    changes()
        .before(savepoint, Operation.class)
        .forEach((journalKey, earlier) -> {
          if (earlier.isEmpty()
              && state().find(journalKey).orElse(null) instanceof Operation operation
              && operation.kind() instanceof Operation.KeyChange change) {
            state()
                .key(change.keyId())
                .ifPresent(key ->
                    list.addAll(new KeyConsequences(state(), key.description(), now()).of(change)));
          }
        });
    return list;
  }

  private List<Consequence> stoppedDisks() {
    return changes()
        .touched(savepoint)
        .flatMap(entity -> entity instanceof Hold hold ? Stream.of(hold) : Stream.empty())
        .filter(hold ->
            state().image(hold.imageId()).isEmpty() && state().regions().contains(hold.region()))
        .map(Hold::location)
        .distinct()
        .map(disk ->
            Consequence.of(
                Kind.VM_DISK_STOPS, disk, "the linked disk %s stops working".formatted(disk)))
        .toList();
  }

  /** Returns the list for these consequences, the gravest first. */
  public static ConsequenceList summarize(List<Consequence> consequences) {
    List<Consequence> sorted =
        consequences.stream().sorted(Comparator.comparing(entry -> entry.kind())).toList();
    List<Consequence> listed =
        new ArrayList<>(sorted.subList(0, Math.min(MAX_LISTED, sorted.size())));
    if (sorted.size() > MAX_LISTED) {
      listed.add(
          Consequence.of(Kind.OMITTED, "", "and %d more".formatted(sorted.size() - MAX_LISTED)));
    }
    return new ConsequenceList(listed, RequestFingerprint.shortOf(sorted));
  }
}
