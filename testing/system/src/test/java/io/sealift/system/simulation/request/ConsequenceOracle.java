package io.sealift.system.simulation.request;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.ChangeVersion;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Consequence.Kind;
import io.sealift.protocol.api.ConsequenceList;
import io.sealift.system.simulation.request.Observation.Right;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Requires a cause for each change of a latest version or of a region's offer, for each last copy
 * that goes, and for each right that begins to work. Confined to one thread.
 */
final class ConsequenceOracle {
  /** Events that the seeds must reach, so that the checks prove something. */
  enum Seen {
    LATEST_GOES_BACK,
    USER_RELEASES,
    RULE_RELEASES,
    PILOTS_RELEASE,
    SIGNED_RELEASE,
    RELEASE_HELD,
    LAST_COPY_GOES,
    RULE_DELETES,
    KEY_CLOSES_LAST_COPY,
    RIGHT_RETURNS,
    RESTORE
  }

  /** An accepted request, and the consequences that its sender was shown. */
  record Request(AccountId caller, Command command, String subject, ConsequenceList listed) {
    String nameOf(ImageNameId name) {
      return name.account().equals(caller) ? name.name() : name.toString();
    }

    String nameOf(VersionId id) {
      return nameOf(id.nameId()) + ":" + id.number();
    }

    boolean lists(Kind kind, String about) {
      return listed.subjects(kind).contains(about);
    }

    /** The number 0 stands for no version. */
    boolean listsLatest(ImageNameId name, int number) {
      String start = nameOf(name) + (number == 0 ? " has no latest" : ":" + number + " becomes");
      return listed.consequences().stream()
          .anyMatch(entry -> entry.kind() == Kind.LATEST_CHANGES && entry.text().startsWith(start));
    }

    boolean makesAvailable(Stream<Image> copies) {
      return command instanceof CatalogCommand.ModifyImage(var change)
          && change.status().equals(Optional.of("Available"))
          && copies.anyMatch(copy -> copy.imageId().value().equals(change.imageId()));
    }

    boolean changes(VersionId id, VersionAction action) {
      return command instanceof ChangeVersion change
          && change.action() == action
          && caller.equals(id.nameId().account())
          && subject.equals(id.toString());
    }
  }

  final Set<Seen> seen = EnumSet.noneOf(Seen.class);

  private final ClusterState state;
  private final Sites sites;
  private final RuleWork rules;

  /** The versions that a request has listed as coming, and the first one of each name. */
  private final Set<VersionId> announced = new HashSet<>();

  /** The listed changes of keys that their regions have not made yet. */
  private final Map<String, Kind> keyChanges = new HashMap<>();

  private final Set<Right> formerRights = new HashSet<>();
  private final Set<VersionId> everReleased = new HashSet<>();

  /** The request to which the rules react, until an agent works or time passes. */
  private Optional<Request> cause = Optional.empty();

  private Observation before;
  private Observation after;

  ConsequenceOracle(ClusterState state, Sites sites) {
    this.state = state;
    this.sites = sites;
    rules = new RuleWork(sites);
    after = Observation.of(state);
    before = after;
  }

  Observation now() {
    return after;
  }

  /** Accepts a change that a fault has made. */
  void observe() {
    rules.remember(after);
    formerRights.addAll(after.rights());
    after.images().keySet().stream().filter(after::isReleased).forEach(everReleased::add);
    before = after;
    after = Observation.of(state);
  }

  void backUp() {
    observe();
    rules.backUp();
  }

  void checkRestore() {
    observe();
    rules.restore();
    seen.add(Seen.RESTORE);
    // The regions have the keys, and the coordinator's settings have the first three regions.
    newRights()
        .filter(right -> right.type() == Account.class || right.type() == Share.class)
        .forEach(
            right -> require(right.subject().equals("ak-new"), "a restore gave back " + right));
  }

  /** Checks the decision on a request, before the rules react to it. */
  void checkRequest(Request request) {
    observe();
    cause = Optional.of(request);
    remember(request);
    for (ImageNameId name : changedNames()) {
      checkLatest(request, name);
      after.regions().forEach(region -> checkOffer(request, name, region));
    }
    for (VersionId id : versionsWithoutLastCopy()) {
      require(request.lists(Kind.LAST_COPY_GOES, request.nameOf(id)), "last copy not listed", id);
      seen.add(Seen.LAST_COPY_GOES);
    }
    newRights().forEach(right -> checkRight(request, right));
  }

  private void remember(Request request) {
    for (VersionId id : after.images().keySet()) {
      if (request.listsLatest(id.nameId(), id.number())
          || before.versions(id.nameId()).findAny().isEmpty()) {
        announced.add(id);
      }
      if (request.changes(id, VersionAction.RELEASE)
          || (request.makesAvailable(after.copies(id)) && !rules.needsApproval(id))) {
        rules.approve(id);
      }
    }
    for (Kind kind : List.of(Kind.KEY_USABLE, Kind.KEY_UNUSABLE)) {
      request.listed().subjects(kind).forEach(key -> keyChanges.put(key, kind));
    }
    note(Seen.RELEASE_HELD, !request.listed().subjects(Kind.RELEASE_HELD).isEmpty());
  }

  private void checkLatest(Request request, ImageNameId name) {
    int latest = after.latest(name);
    if (latest == before.latest(name) || before.versions(name).findAny().isEmpty()) {
      return;
    }
    // The list names the result, which can be a newer version that the rule releases at once.
    require(
        request.listsLatest(name, latest)
            || after
                .versions(name)
                .anyMatch(id -> id.number() > latest && request.listsLatest(name, id.number())),
        "the latest version changed, but was not listed",
        name);
    note(Seen.LATEST_GOES_BACK, latest < before.latest(name));
    if (latest > before.latest(name)) {
      VersionId id = name.version(latest);
      if (request.changes(id, VersionAction.RELEASE)) {
        seen.add(Seen.USER_RELEASES);
      } else {
        checkRelease(id);
      }
    }
  }

  private void checkOffer(Request request, ImageNameId name, RegionId region) {
    int old = before.offer(name, region);
    boolean hadCopy = before.offeredCopy(name, region).isPresent();
    boolean stays =
        old == after.offer(name, region)
            && (!hadCopy || after.offeredCopy(name, region).isPresent());
    // Like a finished copy, a renamed image may bring a released version to a further region.
    boolean arrives =
        after.offer(name, region) > old
            && after
                .offeredCopy(name, region)
                .filter(copy ->
                    before.isReleased(copy.version())
                        && before
                            .copies(copy.version())
                            .noneMatch(other -> other.imageId().equals(copy.imageId())))
                .isPresent();
    if (stays || arrives || (old > 0 && !hadCopy) || before.versions(name).findAny().isEmpty()) {
      return;
    }
    require(
        Stream.of(Kind.LATEST_CHANGES, Kind.PILOT_VERSION_CHANGES, Kind.REGION_VERSION_CHANGES)
                .anyMatch(kind -> request.lists(kind, request.nameOf(name)))
            || (old > 0
                && Stream.of(Kind.COPY_GOES, Kind.LAST_COPY_GOES)
                    .anyMatch(kind -> request.lists(kind, request.nameOf(name.version(old))))),
        "the offer in %s changed, but was not listed".formatted(region),
        name);
  }

  private void checkRight(Request request, Right right) {
    boolean returns = formerRights.contains(right);
    boolean isAdded =
        request.command() instanceof RegionCommand.AddRegion add
            && add.region().value().equals(right.subject());
    require(
        request.lists(Kind.RIGHT_GRANTED, right.subject())
            || isAdded
            || (!returns && request.lists(Kind.RIGHT_GRANTED, right.holder())),
        "not listed: " + right);
    note(Seen.RIGHT_RETURNS, returns);
  }

  /** All that follows is no longer the direct result of the last request. */
  void endRequest() {
    cause = Optional.empty();
  }

  /** Checks the decisions that the engine makes without a request. */
  void checkWork() {
    observe();
    for (ImageNameId name : changedNames()) {
      int latest = after.latest(name);
      require(latest >= before.latest(name), "the latest version went back by itself", name);
      if (latest > before.latest(name) && !isFoundAgain(name.version(latest))) {
        checkRelease(name.version(latest));
      }
      for (RegionId region : after.regions()) {
        require(
            after.offer(name, region) >= before.offer(name, region)
                || before.offeredCopy(name, region).stream()
                    .allMatch(copy -> isFoundLost(copy) || isOvertaken(copy.version())),
            "the offer in %s went back by itself".formatted(region),
            name);
      }
    }
    for (VersionId id : versionsWithoutLastCopy()) {
      (after.storedCopies(id).findAny().isEmpty()
              ? before.storedCopies(id)
              : before.usableCopies(id))
          .forEach(copy -> require(mayGo(copy), "the last copy went by itself", id));
    }
    for (Right right : newRights().toList()) {
      require(
          right.type() == RegionKey.class
              && (!before.records().containsKey(RegionKey.KIND + right.subject())
                  || keyChanges.remove(right.subject(), Kind.KEY_USABLE)),
          "works by itself: " + right);
    }
  }

  /** A rule ends the pilots' test of a version when a newer one is ready or released. */
  private boolean isOvertaken(VersionId id) {
    return before.version(id).has(Status.READY)
        && after
            .versions(id.nameId())
            .anyMatch(other ->
                other.number() > id.number()
                    && (after.isReleased(other) || after.version(other).has(Status.READY)));
  }

  /** After a restore, a store has a version that the lost journal had released. */
  private boolean isFoundAgain(VersionId id) {
    return everReleased.contains(id)
        && after.version(id).recovery().isPresent()
        && before.copies(id).noneMatch(Image::isFinished);
  }

  /** Checks a release for which no user has asked with {@code release}. */
  private void checkRelease(VersionId id) {
    rules
        .objectionToRelease(id, before, after)
        .ifPresent(objection -> require(false, "released although " + objection, id));
    require(announced.contains(id), "no request has listed this version as coming", id);
    cause
        .filter(request -> !(request.command() instanceof ImageVersionCommand.ReportHost))
        .ifPresent(request -> {
          require(request.listsLatest(id.nameId(), id.number()), "release not listed", id);
          require(asksForRelease(request.command(), id), "released in passing", id);
        });
    after
        .rule(id.nameId())
        .ifPresent(rule -> {
          seen.add(rule.manual() ? Seen.PILOTS_RELEASE : Seen.RULE_RELEASES);
          note(Seen.SIGNED_RELEASE, !rule.trust().isEmpty());
        });
  }

  private boolean asksForRelease(Command command, VersionId id) {
    return switch (command) {
      case ImageVersionCommand.Replicate(var change) ->
          change.optional().isPresent()
              || change.maxWaitSeconds().isPresent()
              || change.trust().isPresent()
              || change.releaseAfterSeconds().isPresent();
      case ImageVersionCommand.SignVersion sign -> sign.image().equals(id.toString());
      case ChangeVersion change -> change.action() == VersionAction.RELEASE;
      case CatalogCommand.ModifyImage(var change) ->
          after.copies(id).anyMatch(copy -> copy.imageId().value().equals(change.imageId()));
      case CatalogCommand.CreateImage(var image) ->
          image.name().equals(Optional.of(id.nameId().name()));
      case Command.ConfirmRestore _ -> true;
      default -> false;
    };
  }

  private boolean mayGo(Image copy) {
    if (isFoundLost(copy)) {
      return true;
    }
    if (!after.records().containsKey(copy.key())) {
      seen.add(Seen.RULE_DELETES);
      return RuleWork.mayDelete(copy, before, after);
    }
    if (!after.opens(copy)) {
      seen.add(Seen.KEY_CLOSES_LAST_COPY);
      return keyChanges.get(copy.keyReference().value()) == Kind.KEY_UNUSABLE;
    }
    return !after.isReachable(copy);
  }

  /** The journal learns of a fault, or of a deletion after its backup, from the region's store. */
  private boolean isFoundLost(Image copy) {
    return !sites.stores.has(copy);
  }

  private List<ImageNameId> changedNames() {
    return Stream.of(before, after)
        .flatMap(moment -> moment.images().keySet().stream())
        .map(VersionId::nameId)
        .distinct()
        .filter(name -> !before.facts(name).equals(after.facts(name)))
        .toList();
  }

  private List<VersionId> versionsWithoutLastCopy() {
    return before.images().keySet().stream()
        .filter(id ->
            (before.usableCopies(id).findAny().isPresent()
                    && after.usableCopies(id).findAny().isEmpty())
                || (before.storedCopies(id).findAny().isPresent()
                    && after.storedCopies(id).findAny().isEmpty()))
        .toList();
  }

  private Stream<Right> newRights() {
    return after.rights().stream().filter(right -> !before.rights().contains(right));
  }

  private void note(Seen event, boolean happened) {
    if (happened) {
      seen.add(event);
    }
  }

  private void require(boolean holds, String problem, VersionId id) {
    require(holds, problem + ": " + id, id.nameId());
  }

  private void require(boolean holds, String problem, ImageNameId name) {
    if (!holds) {
      require(
          false,
          "%s%nbefore: %s%nafter: %s"
              .formatted(problem, before.describe(name), after.describe(name)));
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }
}
