package io.sealift.system.simulation.model;

import static io.sealift.coordinator.TestCommands.submitImport;

import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.system.simulation.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Two accounts that ask for everything, in any order, and ask again. */
final class SimulatedUsers {
  private static final int MAX_REGIONS = 3;
  private static final List<AccountId> ACCOUNTS =
      List.of(new AccountId("acme"), new AccountId("bold"));
  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final List<UserRequests.Input> asked = new ArrayList<>();
  private int number;

  SimulatedUsers(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    for (AccountId account : ACCOUNTS) {
      for (int i = 0; i < 3; i++) {
        command(
            account,
            new Command.CreateKey(
                simulation.pick(cluster.size.regions()).value(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        importImage(account);
      }
    }
    cluster.every(cluster.size.actMillis(), this::act);

    cluster.every(10_000, this::finish);
  }

  private void command(AccountId account, Command command) {
    ask(
        new UserRequests.FromApi(
            new CommandMessage("c-" + cluster.ids.next(), account, command, Optional.empty())));
  }

  private void ask(UserRequests.Input input) {
    asked.add(input);

    cluster.requests.send(input);
  }

  private void act() {
    if (!cluster.faulty()) {
      return;
    }
    AccountId account = simulation.pick(ACCOUNTS);
    switch (cluster.between(0, 29)) {
      case 0, 4 -> importImage(account);
      case 1, 2, 3 -> spoilOlderVersion();
      case 6 -> cluster.requests.send(simulation.pick(asked));
      case 7 -> askAnew();
      case 8, 9 -> control(account, Command.Action.CANCEL);
      case 10 -> control(account, Command.Action.PAUSE);
      case 11, 12 -> control(account, Command.Action.RESUME);
      case 13, 14 -> control(account, Command.Action.RETRY);
      case 15 ->
          job(account)
              .ifPresent(job ->
                  command(
                      account,
                      new Command.LimitJob(
                          job, Optional.of(1L << 20), Optional.of(cluster.between(0, 9)))));
      case 16 ->
          image(account)
              .ifPresent(image ->
                  command(
                      account,
                      new DeleteImage(
                          Optional.empty(),
                          image.imageId().value(),
                          simulation.pick(List.of(SnapshotRetention.values())))));
      case 17 ->
          snapshot(account)
              .ifPresent(s -> command(account, new DeleteSnapshot(s.snapshotId().value())));
      case 18 ->
          key(account)
              .ifPresent(key ->
                  command(
                      account,
                      new Command.ChangeKey(
                          key.description().keyId().value(),
                          simulation.pick(
                              List.of(KeyAction.DISABLE, KeyAction.ENABLE, KeyAction.ENABLE)),
                          Optional.empty())));
      default -> copy(account);
    }
  }

  /** Deletes an older version that a copy uses, or disables its key. */
  private void spoilOlderVersion() {
    Set<SnapshotId> used =
        cluster.model.openTargets().stream()
            .flatMap(target -> target.snapshots().stream())
            .flatMap(id -> cluster.model.snapshot(id).base().stream())
            .collect(Collectors.toSet());
    any(cluster
            .model
            .all(Snapshot.class, Snapshot.KIND)
            .filter(snapshot -> used.contains(snapshot.snapshotId()))
            .toList())
        .ifPresent(older -> {
          if (!older.keyReference().isCustomerKey() || simulation.chance(20)) {
            deleteImageOf(older);
          } else {
            command(
                older.account(),
                new Command.ChangeKey(
                    older.keyReference().value(), KeyAction.DISABLE, Optional.empty()));
          }
        });
  }

  private void deleteImageOf(Snapshot disk) {
    cluster
        .model
        .all(Image.class, Image.KIND)
        .filter(image -> image.snapshots().contains(disk.snapshotId()))
        .map(image ->
            new DeleteImage(Optional.empty(), image.imageId().value(), SnapshotRetention.DELETE))
        .forEach(delete -> command(disk.account(), delete));
  }

  /** Sends a request again, with a new command or through the other interface. */
  private void askAnew() {
    if (simulation.pick(asked) instanceof UserRequests.FromApi api
        && api.message().command() instanceof Command.SubmitCopy submit) {
      CopyRequest request = submit.request();
      if (simulation.chance(40)) {
        ask(new UserRequests.FromKafka(api.message().account(), request));
      } else {
        command(api.message().account(), submit);
      }
    }
  }

  private void importImage(AccountId account) {
    List<ImportRequest.Disk> disks = new ArrayList<>();
    for (int i = cluster.between(1, 2); i > 0; i--) {
      disks.add(cluster.model.newDisk(35));
    }
    boolean encrypt = simulation.chance(30);
    RegionId region = simulation.pick(cluster.size.regions());
    command(
        account,
        submitImport(
            new ImportRequest(
                token(),
                region.value(),
                // Versions of one name share the files of their equal segments.
                "image" + (simulation.chance(50) ? number : number % 2),
                Optional.empty(),
                disks,
                Optional.empty(),
                Optional.of(encrypt),
                encrypt ? key(account, region) : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                simulation.chance(40) ? base(region) : Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty())));
  }

  private String token() {
    // Sometimes a user reuses an old token for another request.
    return "token-" + (simulation.chance(95) ? ++number : cluster.between(1, number + 1));
  }

  private void copy(AccountId account) {
    Optional<Image> image = image(account);
    Optional<Snapshot> snapshot = simulation.chance(15) ? snapshot(account) : Optional.empty();
    if (image.isEmpty()) {
      return;
    }
    RegionId source = snapshot.map(Snapshot::region).orElse(image.get().region());
    List<CopyTargetRequest> targets = new ArrayList<>();
    for (RegionId region : someRegions()) {
      if (simulation.chance(60)) {
        boolean encrypt = simulation.chance(region.equals(source) ? 95 : 40);
        Optional<String> key =
            encrypt && simulation.chance(60) ? key(account, region) : Optional.empty();
        targets.add(
            new CopyTargetRequest(
                region.value(),
                Optional.of(encrypt),
                key,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                simulation.chance(15) ? base(region) : Optional.empty()));
      }
    }
    CopyRequest request =
        new CopyRequest(
            token(),
            source.value(),
            snapshot.isPresent() ? Optional.empty() : Optional.of(image.get().imageId().value()),
            snapshot.map(found -> found.snapshotId().value()),
            targets,
            Optional.of(cluster.between(0, 9)),
            simulation.chance(20) ? Optional.of(1L << 20) : Optional.empty(),
            Optional.empty(),
            simulation.chance(10) ? Optional.of("full") : Optional.empty());
    if (simulation.chance(25)) {
      ask(new UserRequests.FromKafka(account, request));
    } else {
      command(account, new Command.SubmitCopy(request));
    }
  }

  /** No more regions than a request may name. */
  private List<RegionId> someRegions() {
    List<RegionId> all = cluster.size.regions();
    int first = all.size() <= MAX_REGIONS ? 0 : cluster.between(0, all.size() - MAX_REGIONS);
    return all.subList(first, Math.min(all.size(), first + MAX_REGIONS));
  }

  private void control(AccountId account, Command.Action action) {
    job(account)
        .ifPresent(job ->
            command(
                account,
                new Command.ControlJob(
                    job,
                    simulation.chance(50) ? any(cluster.model.regions(job)) : Optional.empty(),
                    action)));
  }

  private <E> Optional<E> any(List<E> from) {
    return from.isEmpty() ? Optional.empty() : Optional.of(simulation.pick(from));
  }

  private Optional<Image> image(AccountId account) {
    boolean choosy = simulation.chance(90);
    return any(
        cluster
            .model
            .all(Image.class, Image.KIND)
            .filter(i -> i.account().equals(account))
            .filter(i -> !choosy || i.status() == ImageStatus.AVAILABLE)
            .toList());
  }

  /** Any image in the region. Another user may own it or delete it. */
  private Optional<String> base(RegionId region) {
    return any(
        cluster
            .model
            .all(Image.class, Image.KIND)
            .filter(image -> image.region().equals(region))
            .map(image -> image.imageId().value())
            .toList());
  }

  private Optional<String> key(AccountId account, RegionId region) {
    boolean choosy = simulation.chance(90);
    return any(
        cluster
            .model
            .all(RegionKey.class, RegionKey.KIND)
            .filter(k -> k.description().owner().equals(Optional.of(account)))
            .filter(k -> !choosy || k.description().region().equals(region))
            .map(k -> k.description().keyId().value())
            .toList());
  }

  private Optional<Snapshot> snapshot(AccountId account) {
    return any(
        cluster
            .model
            .all(Snapshot.class, Snapshot.KIND)
            .filter(s -> s.account().equals(account))
            .toList());
  }

  private Optional<RegionKey> key(AccountId account) {
    return any(
        cluster
            .model
            .all(RegionKey.class, RegionKey.KIND)
            .filter(k -> k.description().owner().equals(Optional.of(account)))
            .toList());
  }

  private Optional<CopyJobId> job(AccountId account) {
    List<CopyJobId> jobs =
        cluster
            .model
            .all(CopyJob.class, CopyJob.KIND)
            .filter(j -> j.account().equals(account))
            .map(CopyJob::jobId)
            .toList();
    // Users mostly control new jobs.
    return any(jobs.subList(Math.max(0, jobs.size() - 6), jobs.size()));
  }

  /** Resumes all paused jobs, after everything was repaired. */
  private void finish() {
    if (cluster.faulty()) {
      return;
    }
    for (TargetCopy target : cluster.model.openTargets()) {
      if (target.state() instanceof TargetState.Paused) {
        command(
            target.account(),
            new Command.ControlJob(
                target.jobId(), Optional.of(target.region()), Command.Action.RESUME));
      }
    }
  }
}
