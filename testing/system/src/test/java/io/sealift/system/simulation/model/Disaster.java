package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.JournalRestore;
import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.EngineGeneration;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Backs the journal up at a random moment, and restores it later, while all other faults go on.
 * Meanwhile users create and withdraw access keys and shares. Confined to one thread.
 */
final class Disaster {
  private static final AccountId ADMIN = Account.FIRST_ADMINISTRATOR;
  private static final AccountId ACME = new AccountId("acme");
  private static final AccountId BOLD = new AccountId("bold");

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final ClusterState view;
  private final Map<ImageId, Image> everAvailable = new TreeMap<>();
  private final List<String> spareKeys = new ArrayList<>();
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private Map<String, Entity> backup = Map.of();
  private Set<AccessRight> withdrawn = Set.of();
  private int openTargetsThatSucceeded;

  Disaster(CheckedCluster cluster) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.view = cluster.model.view;
    cluster.observer = cluster.observer.andThen(this::check);
    for (int i = 0; i < 3; i++) {
      spareKeys.add(cluster.requests.addAccessKey(BOLD));
    }
    int backupAt = cluster.between(5_000, 55_000);
    int restoreAt = backupAt + cluster.between(1_000, 30_000);
    cluster.after(backupAt, this::backUp);
    cluster.after(restoreAt, this::restore);
    cluster.after(
        restoreAt + cluster.between(1_000, 40_000), () -> cluster.every(5_000, this::confirm));
    cluster.every(2_000, this::changeRights);
    cluster.every(10_000, this::enableKeys);
  }

  /** Runs the cluster, and checks that it has lost nothing. */
  void run() {
    cluster.runUntilDone(this::unfinished);
    everAvailable.values().stream()
        .filter(image -> !wasDeletedByUser(image))
        .forEach(this::requireKept);
  }

  /** The targets that were open in the backup and available before the restore. */
  int openTargetsThatSucceeded() {
    return openTargetsThatSucceeded;
  }

  /** The rights that were in the backup and gone before the restore. */
  int withdrawnRights() {
    return withdrawn.size();
  }

  private void changeRights() {
    if (cluster.model.isRestored()) {
      return;
    }
    if (simulation.chance(20)) {
      cluster.command(
          ADMIN,
          new AccountCommand.ChangeAccessKey(
              BOLD.value(), simulation.pick(spareKeys), AccountCommand.KeyChange.DELETE));
    }
    cluster
        .model
        .all(Image.class, Image.KIND)
        .filter(image -> image.account().equals(ACME))
        .limit(2)
        .forEach(image -> {
          List<String> other = List.of(BOLD.value());
          boolean shared = !view.shares().of(image).isEmpty();
          // Commands take a while. One that arrives after the restore must not share again.
          if (shared || backup.isEmpty()) {
            cluster.command(
                ACME,
                new ShareImage(
                    image.region().value(),
                    image.imageId().value(),
                    shared ? List.of() : other,
                    shared ? other : List.of()));
          }
        });
  }

  private static Set<AccessRight> accessRights(Collection<Entity> entities) {
    return entities.stream()
        .filter(entity -> entity instanceof Account || entity instanceof ExtendedImageAttributes)
        .flatMap(entity -> entity.rights().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private SecretSealer secrets() throws IOException {
    return SecretSealer.open(
        new CoordinatorDataDirectory(cluster.office.dataDirectory()).secretsFile());
  }

  private void backUp() {
    cluster.roles.broker().setDown(false);
    backup = view.entities();
    try {
      var _ = cluster.office.journal().backUp(file, EngineGeneration.NONE, secrets());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restore() {
    simulation.note("an older backup is restored");
    withdrawn = accessRights(backup.values());
    withdrawn.removeAll(accessRights(view.entities().values()));
    for (Entity entity : backup.values()) {
      if (entity instanceof TargetCopy target
          && !target.state().isTerminal()
          && view.target(target.id()).orElseThrow().state() instanceof TargetState.Available) {
        openTargetsThatSucceeded++;
      }
    }
    replaceJournal();
  }

  /**
   * Keeps all other topics, as {@code restore --replace-journal} does, so old tasks and reports
   * still arrive.
   */
  private void replaceJournal() {
    EngineGeneration seen =
        view.find(EngineClaim.class, EngineClaim.KEY).orElseThrow().generation();
    cluster.office.kill();
    cluster.roles.broker().setDown(false);
    cluster.roles.broker().recreate(Topics.DEFAULT.journal());
    cluster.model.restored();
    view.entities().descendingKeySet().forEach(key -> view.apply(key, null));
    try {
      var key = new Account.StoredAccessKey("ak-new", secrets().seal("ak-new", "secret"), true);
      new JournalRestore("backup", () -> new ByteArrayInputStream(file.toByteArray()))
          .writeTo(cluster.office.journal(), seen, key, simulation.now());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cluster.faults.startRoles();
  }

  private void confirm() {
    if (UnconfirmedImageName.waitingSince(view).isPresent()) {
      cluster.command(
          ADMIN, new Command.ConfirmRestore(List.of(), false, Optional.of(List.of("all"))));
    }
  }

  /** An image with a disabled key comes back only with its key. */
  private void enableKeys() {
    if (!cluster.faulty()) {
      disabledKeys()
          .forEach(key ->
              cluster.command(
                  key.owner().orElseThrow(),
                  new Command.ChangeKey(
                      key.keyId().value(), TaskMessage.KeyAction.ENABLE, Optional.empty())));
    }
  }

  private Stream<KeyDescription> disabledKeys() {
    return cluster
        .model
        .all(RegionKey.class, RegionKey.KIND)
        .map(RegionKey::description)
        .filter(key -> key.state() != KeyState.ENABLED);
  }

  private void check(Map<String, Optional<Entity>> records) {
    for (Optional<Entity> record : records.values()) {
      if (record.orElse(null) instanceof Image image && image.status() == ImageStatus.AVAILABLE) {
        everAvailable.put(image.imageId(), image);
      }
    }
    if (Restore.isUnconfirmed(view)) {
      Set<AccessRight> working =
          accessRights(records.values().stream().flatMap(Optional::stream).toList());
      working.retainAll(withdrawn);
      working.removeAll(sharedAgain());
      assertThat(working).as("withdrawn rights that work before the confirmation").isEmpty();
    }
  }

  /** A command may be delivered twice. Then its user has asked for the share after the restore. */
  private Set<AccessRight> sharedAgain() {
    Set<AccessRight> shares = new HashSet<>();
    for (UserRequests.Input input : cluster.requests.sent) {
      if (input instanceof UserRequests.FromApi api
          && api.message().command() instanceof ShareImage share
          && !share.add().isEmpty()) {
        String outcome = CommandOutcome.key(api.message().commandId());
        if (!backup.containsKey(outcome) && view.find(outcome).isPresent()) {
          Share.under(view, Share.Subject.of(new ImageId(share.imageId())))
              .forEach(again -> shares.addAll(again.rights()));
        }
      }
    }
    return shares;
  }

  List<String> unfinished() {
    return Stream.of(
            Restore.of(view).stream(),
            view.byPrefix(UnconfirmedImageName.KIND).values().stream(),
            view.openWork().openTargets().stream(),
            view.byPrefix(AgentTask.KIND).values().stream(),
            view.byPrefix(PendingSnapshotDeletion.KIND).values().stream(),
            view.byPrefix(UnreadableSnapshotsMarker.KIND).values().stream(),
            disabledKeys())
        .flatMap(work -> work.map(Object::toString))
        .toList();
  }

  private boolean wasDeletedByUser(Image image) {
    return cluster.requests.sent.stream()
        .filter(UserRequests.FromApi.class::isInstance)
        .map(input -> ((UserRequests.FromApi) input).message().command())
        .anyMatch(command ->
            (command instanceof DeleteImage delete
                    && delete.imageId().equals(image.imageId().value()))
                || (command instanceof DeleteSnapshot disk
                    && image.snapshots().contains(new SnapshotId(disk.snapshotId()))));
  }

  private void requireKept(Image image) {
    for (SnapshotId disk : image.snapshots()) {
      assertThat(cluster.files(image.region()).snapshots())
          .as("the files of %s", image)
          .contains(disk);
      cluster.model.audit.requireWhole(disk);
    }
    assertThat(view.image(image.imageId())).contains(image);
  }
}
