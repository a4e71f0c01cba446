package io.sealift.system.simulation.request;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static java.util.Optional.empty;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.command.RosStackCommand;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.policy.copy.DiskIds;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.Webhook;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RegionChange;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.runtime.json.StrictJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/** Invents requests of every kind that fit the present state. Confined to one thread. */
final class RandomRequests {
  private static final AccountId ROOT = Account.FIRST_ADMINISTRATOR;
  private static final List<String> NAMES = List.of("web", "web", "web", "app");
  private static final List<TestPublisher> PUBLISHERS =
      List.of(new TestPublisher(), new TestPublisher());

  /** A command and its sender. */
  record Sent(AccountId caller, Command command, Optional<String> accessKey) {
    Sent(AccountId caller, Command command) {
      this(caller, command, empty());
    }
  }

  private final FakeRegions cluster;
  private final Dice dice;
  private final Supplier<Observation> now;
  private final List<Supplier<Sent>> choices = new ArrayList<>();

  RandomRequests(FakeRegions cluster, Dice dice, Supplier<Observation> now) {
    this.cluster = cluster;
    this.dice = dice;
    this.now = now;
    addVersions();
    addImages();
    addJobs();
    addKeys();
    addAccounts();
    addRegions();
  }

  Sent next() {
    return dice.pick(choices).get();
  }

  private void add(int weight, Supplier<Sent> choice) {
    choices.addAll(Collections.nCopies(weight, choice));
  }

  private void byRoot(int weight, Supplier<Command> command) {
    add(weight, () -> new Sent(ROOT, command.get()));
  }

  /** Adds a request about a random record, sent by its owner. */
  private <E extends Entity> void about(
      int weight, Class<E> type, Function<E, AccountId> owner, Function<E, Command> command) {
    add(
        weight,
        () -> {
          E entity = any(type);
          return new Sent(owner.apply(entity), command.apply(entity));
        });
  }

  /** Prefers recent images, because they decide what hosts get. */
  private void onImage(int weight, Function<Image, Command> command) {
    add(
        weight,
        () -> {
          Image image = any(Image.class);
          if (dice.chance(60)) {
            VersionId newest = now.get().versions(image.version().nameId()).toList().getLast();
            image = dice.pick(now.get().copies(newest));
          }
          return new Sent(image.account(), command.apply(image));
        });
  }

  private void onKey(int weight, Function<KeyDescription, Command> command) {
    about(
        weight,
        RegionKey.class,
        key -> key.description().owner().orElse(ROOT),
        key -> command.apply(key.description()));
  }

  private <E extends Entity> E any(Class<E> type) {
    return dice.pick(now.get().all(type));
  }

  private AccountId user() {
    return dice.chance(80) ? ACME : BOLD;
  }

  private String region() {
    return dice.pick(now.get().regions()).value();
  }

  private List<String> regions(int percent) {
    return dice.some(percent, now.get().regions()).stream().map(RegionId::value).toList();
  }

  private String unique(String prefix) {
    return prefix + cluster.next();
  }

  private static String name(Image image) {
    return image.version().nameId().name();
  }

  private String reference(Image image) {
    return dice.pick(List.of(name(image), image.version().toString(), image.imageId().value()));
  }

  private static List<String> otherAccount(Image image) {
    return List.of((image.account().equals(ACME) ? BOLD : ACME).value());
  }

  private Optional<String> key(AccountId owner, String region) {
    return now.get()
        .all(RegionKey.class)
        .map(RegionKey::description)
        .filter(
            key -> key.owner().equals(Optional.of(owner)) && key.region().value().equals(region))
        .findFirst()
        .flatMap(key -> dice.maybe(50, key.keyId().value()));
  }

  /** Builds a request from its JSON fields, because most of its many fields are absent. */
  private static <T> T of(Class<T> type, Map<String, ?> fields) {
    return StrictJson.mapper().convertValue(fields, type);
  }

  private void addVersions() {
    add(24, this::importVersion);
    add(14, this::report);
    onImage(22, image -> changeRule(image.version().nameId()));
    onImage(3, image -> new ImageVersionCommand.StopReplication(name(image)));
    onImage(
        16,
        image ->
            new ImageVersionCommand.ChangeVersion(
                image.version().toString(), dice.pick(VersionAction.class), dice.chance(30)));
    onImage(6, this::sign);
    onImage(
        5,
        image ->
            new ImageVersionCommand.DeleteVersions(
                image.version().toString(),
                dice.maybe(50, image.region().value()),
                false,
                dice.pick(SnapshotRetention.class),
                dice.chance(50)));
    onImage(
        1,
        image ->
            new ImageVersionCommand.DeleteVersions(
                name(image),
                dice.maybe(70, image.region().value()),
                true,
                SnapshotRetention.DELETE,
                false));
    onImage(
        2,
        image ->
            new ImageVersionCommand.ChangeShares(reference(image), otherAccount(image), List.of()));
    about(
        1,
        Share.class,
        share -> share.name(cluster.state).account(),
        share ->
            new ImageVersionCommand.ChangeShares(
                share.subject().toString(), List.of(), List.of(share.account().value())));
    about(
        1,
        Share.class,
        Share::account,
        share -> new ImageVersionCommand.DropShare(share.subject().toString()));
    about(
        2,
        FollowingHost.class,
        FollowingHost::account,
        host ->
            new ImageVersionCommand.RemoveHost(
                new HostReportApi.HostRemoval(
                    host.nameId().toString(),
                    host.report().region(),
                    host.report().host(),
                    empty())));
    byRoot(1, () -> new ImageVersionCommand.HostsHeard(Map.of(any(FollowingHost.class).key(), 0L)));
  }

  private Optional<String> accessKey(AccountId account) {
    return now.get()
        .all(Account.class)
        .filter(found -> found.accountId().equals(account))
        .flatMap(found -> found.accessKeys().stream())
        .filter(key -> key.enabled() && key.scope().isEmpty() && dice.chance(50))
        .map(Account.StoredAccessKey::id)
        .findFirst();
  }

  Sent importVersion() {
    AccountId owner = user();
    String region = region();
    String build = dice.chance(10) ? "an earlier build" : unique("build ");
    ImportRequest request =
        of(
            ImportRequest.class,
            Map.of(
                "requestToken",
                unique("t-"),
                "region",
                region,
                "name",
                dice.pick(NAMES),
                "disks",
                List.of(TestDigests.disk(1 << 20, build))));
    Optional<String> key = key(owner, region);
    Optional<String> accessKey = accessKey(owner);
    return new Sent(
        owner,
        new Command.SubmitImport(request.withKeyId(key).withEncrypt(key.map(_ -> true)), accessKey),
        accessKey);
  }

  /** Most reports come from a pilot's host, and say that it runs the offered version. */
  private Sent report() {
    ImageNameRecord name =
        dice.pick(
            now.get()
                .all(ImageNameRecord.class)
                .filter(found -> found.rule().flatMap(ReplicationRule::pilots).isPresent()));
    RegionId pilot = dice.pick(name.rule().orElseThrow().pilotRegions());
    var report =
        new HostReportApi.HostReport(
            name.id().toString(),
            pilot,
            dice.chance(85) ? "pve" : "kvm",
            "run",
            false,
            Optional.of(now.get().offer(name.id(), pilot)).filter(number -> number > 0),
            dice.maybe(20, "does not boot"),
            empty());
    return new Sent(
        name.id().account(),
        new ImageVersionCommand.ReportHost(report),
        accessKey(name.id().account()));
  }

  /** Sets a new rule, or changes one or two options, so that few changes ask for a release. */
  private Command changeRule(ImageNameId name) {
    Map<String, Object> fields = new TreeMap<>(Map.of("name", name.name()));
    if (now.get().rule(name).isEmpty()) {
      fields.putAll(dice.chance(40) ? Map.of("allRegions", true) : targets(name));
    }
    do {
      fields.putAll(ruleOption(name));
    } while (dice.chance(25));
    return new ImageVersionCommand.Replicate(of(VersionApi.RuleChange.class, fields));
  }

  private Map<String, Object> targets(ImageNameId name) {
    return Map.of(
        "targets",
        regions(70).stream()
            .map(region -> new VersionApi.RuleTarget(region, key(name.account(), region)))
            .toList());
  }

  private Map<String, Object> ruleOption(ImageNameId name) {
    List<Map<String, Object>> options =
        List.of(
            targets(name),
            Map.of("add", List.of(new VersionApi.RuleTarget(region(), empty()))),
            Map.of("remove", List.of(region())),
            Map.of("optional", regions(30)),
            Map.of("keep", dice.pick(List.of(1, 2)), "graceSeconds", dice.pick(List.of(0, 600))),
            Map.of("keep", 1, "keepIn", Map.of(region(), 2), "graceSeconds", 0),
            Map.of("maxWaitSeconds", dice.pick(List.of(600, 7200))),
            Map.of(dice.pick(List.of("waitForever", "keepAll", "releaseAfterNever")), true),
            Map.of("manual", true),
            Map.of("manual", false, "pilots", List.of()),
            Map.of("pilots", regions(30)),
            Map.of("pilots", List.of(region()), "releaseAfterSeconds", dice.pick(List.of(0, 600))),
            Map.of("pilots", regions(50), "releaseAfterSeconds", 0),
            Map.of("trust", dice.some(40, PUBLISHERS).stream().map(TestPublisher::line).toList()));
    return dice.pick(options);
  }

  private Command sign(Image image) {
    Build build = dice.pick(image.build(cluster.state).stream());
    return new ImageVersionCommand.SignVersion(
        image.version().toString(), dice.pick(PUBLISHERS).sign(image.version().statement(build)));
  }

  private void addImages() {
    onImage(
        4,
        image ->
            new CatalogCommand.DeleteImage(
                dice.maybe(50, image.region().value()),
                image.imageId().value(),
                dice.pick(SnapshotRetention.class),
                dice.chance(50)));
    onImage(7, this::modify);
    onImage(
        1,
        image ->
            new CatalogCommand.ShareImage(
                image.region().value(), image.imageId().value(), otherAccount(image), List.of()));
    onImage(
        1,
        image ->
            new CatalogCommand.AddHold(
                image.imageId(),
                new UUID(1, cluster.drawn),
                "pve",
                "/vm.qcow2",
                "ak-" + image.account()));
    about(
        1,
        Hold.class,
        Hold::account,
        hold -> new CatalogCommand.RemoveHold(hold.imageId(), hold.holdId(), empty()));
    onImage(
        1,
        image ->
            new CatalogCommand.ChangeTags(
                CatalogCommand.ResourceType.IMAGE,
                empty(),
                List.of(image.imageId().value()),
                Map.of("team", "pay"),
                CatalogCommand.TagRemoval.ALL,
                List.of()));
    onImage(
        1,
        image ->
            new CatalogCommand.JoinGroup(
                CatalogCommand.ResourceType.IMAGE,
                image.region().value(),
                image.imageId().value(),
                any(ResourceGroup.class).groupId()));
    onImage(1, image -> new Command.VerifyImage(image.imageId()));
    onImage(
        1,
        image ->
            new SnapshotRepairCommand.ReportMismatch(
                image.snapshots().getFirst(), "ak-" + image.account()));
    add(
        2,
        () -> {
          Image image =
              dice.pick(
                  now.get()
                      .all(Image.class)
                      .filter(copy ->
                          copy.status() == ImageStatus.DAMAGED
                              || copy.status() == ImageStatus.LOST));
          return new Sent(
              image.account(), new SnapshotRepairCommand.RepairImage(image.imageId(), empty()));
        });
    about(
        3,
        Snapshot.class,
        Snapshot::account,
        disk ->
            new CatalogCommand.CreateImage(
                new CatalogCommand.CreateImageRequest(
                    disk.region().value(),
                    List.of(disk.snapshotId().value()),
                    Optional.of(dice.pick(NAMES)),
                    empty(),
                    empty(),
                    Map.of(),
                    ExtendedImageAttributes.Traits.NONE,
                    unique("t-"))));
    about(
        1,
        Snapshot.class,
        Snapshot::account,
        disk ->
            new CatalogCommand.CreateSnapshot(
                new CatalogCommand.CreateSnapshotRequest(
                    dice.pick(DiskIds.of(cluster.state, disk).stream()),
                    empty(),
                    empty(),
                    empty(),
                    empty(),
                    Map.of(),
                    unique("t-"))));
    about(
        3,
        Snapshot.class,
        Snapshot::account,
        disk -> new CatalogCommand.DeleteSnapshot(disk.snapshotId().value()));
    about(
        1,
        Snapshot.class,
        Snapshot::account,
        disk ->
            new CatalogCommand.ModifySnapshot(
                disk.snapshotId().value(), Optional.of("disk"), empty(), empty()));
  }

  private Command modify(Image image) {
    Map<String, String> fields =
        new TreeMap<>(Map.of("region", image.region().value(), "imageId", image.imageId().value()));
    fields.putAll(
        dice.pick(
            List.of(
                Map.of("status", "Deprecated"),
                Map.of("status", "Available"),
                Map.of("status", "Available"),
                Map.of("name", dice.pick(NAMES)),
                Map.of("family", dice.pick(NAMES)),
                Map.of("bootMode", "UEFI"))));
    return new CatalogCommand.ModifyImage(of(CatalogCommand.ImageChange.class, fields));
  }

  private CopyRequest copy(Image image, List<String> regions) {
    Optional<String> name = dice.maybe(40, dice.pick(NAMES));
    List<CopyTargetRequest> targets =
        regions.stream()
            .map(region -> CopyTargetRequest.to(new RegionId(region)).withName(name))
            .toList();
    return FakeRegions.copy(unique("t-"), image, targets.toArray(CopyTargetRequest[]::new));
  }

  private void addJobs() {
    onImage(
        8,
        image ->
            new Command.SubmitCopy(
                copy(image, List.of(region())), dice.chance(25) ? CopyOption.ECS : Set.of()));
    about(
        2,
        Share.class,
        Share::account,
        share ->
            new Command.SubmitCopy(
                copy(
                    dice.pick(
                        now.get()
                            .all(Image.class)
                            .filter(image ->
                                image.version().nameId().equals(share.name(cluster.state)))),
                    List.of(region()))));
    onImage(
        2,
        image ->
            new RosStackCommand.CreateStack(
                new RosStackCommand.StackRequest(
                    unique("stack-"),
                    copy(image, regions(50)),
                    Map.of(),
                    empty(),
                    empty(),
                    dice.pick(RosStackCommand.OnFailure.class),
                    Map.of(),
                    empty())));
    about(
        1,
        RosStack.class,
        RosStack::account,
        stack ->
            new RosStackCommand.UpdateStack(
                stack.region().value(),
                stack.stackId(),
                Optional.of(30),
                empty(),
                Map.of(),
                empty()));
    about(
        1,
        RosStack.class,
        RosStack::account,
        stack ->
            new RosStackCommand.DeleteStack(
                stack.region().value(),
                stack.stackId(),
                dice.pick(RosStackCommand.KeptImages.class)));
    onRunningCopy(
        3,
        target ->
            new Command.ControlJob(
                target.jobId(), dice.maybe(50, target.region()), dice.pick(Command.Action.class)));
    onRunningCopy(1, target -> new Command.LimitJob(target.jobId(), empty(), Optional.of(3)));
    onRunningCopy(
        2,
        target ->
            new CatalogCommand.CancelCopy(
                target.region().value(), dice.pick(target.imageId().stream()).value()));
    add(
        3,
        () -> {
          TargetCopy ended =
              dice.pick(
                  now.get()
                      .all(TargetCopy.class)
                      .filter(target ->
                          target.state().isTerminal()
                              && !(target.state() instanceof TargetState.Available)));
          return new Sent(
              ended.account(),
              new Command.ControlJob(ended.jobId(), empty(), Command.Action.RETRY));
        });
    about(
        2,
        Operation.class,
        Operation::account,
        operation -> new Command.CancelOperation(operation.operationId()));
  }

  private void onRunningCopy(int weight, Function<TargetCopy, Command> command) {
    add(
        weight,
        () -> {
          TargetCopy target =
              dice.pick(now.get().all(TargetCopy.class).filter(copy -> !copy.state().isTerminal()));
          return new Sent(target.account(), command.apply(target));
        });
  }

  private void addKeys() {
    add(
        4,
        () ->
            new Sent(
                user(),
                new Command.CreateKey(region(), empty(), empty(), dice.maybe(50, unique("prod")))));
    onKey(
        9,
        key -> {
          KeyAction action =
              dice.pick(
                  List.of(
                      KeyAction.ENABLE,
                      KeyAction.ENABLE,
                      KeyAction.DISABLE,
                      KeyAction.SCHEDULE_DELETION,
                      KeyAction.CANCEL_DELETION,
                      KeyAction.ROTATE));
          return new Command.ChangeKey(
              key.keyId().value(),
              action,
              action == KeyAction.SCHEDULE_DELETION ? Optional.of(30) : Optional.empty(),
              dice.chance(30) && action == KeyAction.CANCEL_DELETION);
        });
    onKey(1, key -> new Command.DescribeKey(key.keyId().value(), "for the shop"));
    onKey(1, key -> new Command.SetKeyRotation(key.keyId().value(), dice.maybe(50, 30 * 86_400L)));
    onKey(1, key -> new CatalogCommand.ProtectKey(key.keyId().value(), dice.chance(30), empty()));
    onKey(1, key -> new CatalogCommand.KeepIntervalText(key.keyId().value(), "30d"));
    onKey(
        1,
        key ->
            new CatalogCommand.PutAlias(
                key.region().value(),
                unique("alias/shop"),
                key.keyId().value(),
                CatalogCommand.ExistingAlias.REFUSED));
    about(
        1,
        KeyAlias.class,
        KeyAlias::account,
        alias -> new CatalogCommand.DeleteAlias(alias.region().value(), alias.name()));
  }

  private NewKey newKey() {
    return new NewKey(unique("ak-"), "sealed");
  }

  private void addAccounts() {
    byRoot(
        1,
        () ->
            new AccountCommand.CreateAccount(
                unique("team"), dice.pick(AccountRole.class), newKey()));
    byRoot(
        2,
        () ->
            new AccountCommand.AddAccessKey(
                user().value(),
                newKey(),
                empty(),
                dice.maybe(30, cluster.now.plusSeconds(3600)),
                empty(),
                false));
    byRoot(
        7,
        () -> {
          Account account = any(Account.class);
          return new AccountCommand.ChangeAccessKey(
              account.accountId().value(),
              dice.pick(account.accessKeys()).id(),
              dice.chance(40)
                  ? AccountCommand.KeyChange.ENABLE
                  : dice.pick(AccountCommand.KeyChange.class));
        });
    byRoot(1, () -> new AccountCommand.RecordKeyUses(Map.of("ak-acme", cluster.now)));
    byRoot(1, () -> new Command.SetQuota(user(), new RegionId(region()), dice.maybe(50, 1L << 30)));
    add(1, () -> new Sent(ACME, new AccountCommand.CreateGroup(unique("rg-"), unique("group"))));
    add(
        1,
        () -> new Sent(ACME, new AccountCommand.DeleteGroup(any(ResourceGroup.class).groupId())));
    byRoot(
        1,
        () ->
            new AccountCommand.AddWebhook(
                new Webhook(
                    unique("wh-"),
                    "https://chat.example",
                    "sealed",
                    List.of(),
                    List.of(),
                    empty(),
                    empty())));
    byRoot(1, () -> new AccountCommand.SaveWebhook(any(Webhook.class), List.of()));
    byRoot(1, () -> new AccountCommand.RemoveWebhook(any(Webhook.class).webhookId()));
  }

  private void addRegions() {
    byRoot(3, () -> new RegionCommand.AddRegion(dice.pick(Sites.REGIONS), 1));
    byRoot(
        1,
        () ->
            new RegionCommand.RemoveRegion(
                dice.pick(now.get().regions().stream().skip(2)).value(), dice.chance(70)));
    byRoot(
        2,
        () ->
            new RegionCommand.ReplaceMachine(new RegionId(region()), 1, dice.chance(70), empty()));
    byRoot(
        2,
        () ->
            new RegionCommand.SetRegions(
                List.of(region()),
                of(RegionChange.class, Map.of("via", dice.chance(60) ? region() : ""))));
    byRoot(
        1,
        () ->
            new JoinTokenCommand.CreateJoinToken(
                region(),
                unique("token"),
                dice.pick(accessKey(ROOT).stream()),
                empty(),
                dice.maybe(70, user().value())));
    byRoot(
        2,
        () ->
            new JoinTokenCommand.UseJoinToken(
                dice.pick(any(JoinTokens.class).tokens()).id(),
                "machine",
                Optional.of(new JoinTokenCommand.RequestedLogin(newKey(), empty()))));
    byRoot(
        1, () -> new Command.RebuildRegion(region(), dice.pick(Operation.Effect.class), List.of()));
    byRoot(
        8,
        () ->
            new Command.AcceptStore(
                dice.pick(
                        now.get()
                            .all(RegionStore.class)
                            .filter(store -> store.missing().isPresent()))
                    .region()
                    .value()));
    byRoot(
        8,
        () ->
            new Command.AcceptKeyRing(
                dice.pick(
                        now.get()
                            .all(KeyRingRecord.class)
                            .filter(ring -> ring.problem().isPresent()))
                    .region()
                    .value(),
                dice.pick(Operation.Effect.class)));
    byRoot(12, this::confirmRestore);
  }

  private Command confirmRestore() {
    List<String> names = now.get().all(SuspendedRight.class).map(SuspendedRight::name).toList();
    if (names.isEmpty() && UnconfirmedImageName.waitingSince(cluster.state).isEmpty()) {
      throw new Dice.NothingToPickException();
    }
    List<String> except = dice.some(10, names);
    List<String> enable =
        dice.chance(30)
            ? List.of("all")
            : dice.some(50, names).stream().filter(name -> !except.contains(name)).toList();
    return new Command.ConfirmRestore(except, dice.chance(15), Optional.of(enable));
  }
}
