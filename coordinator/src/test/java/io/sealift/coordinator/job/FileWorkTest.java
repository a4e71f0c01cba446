package io.sealift.coordinator.job;

import static io.sealift.coordinator.job.TestCluster.ACME;
import static io.sealift.coordinator.job.TestCluster.BOLD;
import static io.sealift.coordinator.job.TestCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshot;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.Retention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.FileCommand.CancelTask;
import io.sealift.coordinator.command.FileCommand.ExportImage;
import io.sealift.coordinator.command.FileCommand.ExportImageRequest;
import io.sealift.coordinator.command.FileCommand.ImportImage;
import io.sealift.coordinator.command.FileCommand.ImportImageRequest;
import io.sealift.coordinator.job.EcsCommands.ServiceError;
import io.sealift.coordinator.job.message.Directives;
import io.sealift.coordinator.rules.DiskIds;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.state.ImageProfile.Traits;
import io.sealift.coordinator.state.ImportSource;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FoundFile;
import io.sealift.protocol.TargetDirective;
import io.sealift.protocol.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Imports from files, exports to files, and snapshots of imported disks. */
class FileWorkTest {
  private static final BucketFile FILE =
      new BucketFile(ACME, "disks", "web.raw", "raw", Optional.empty());
  private final TestCluster cluster = new TestCluster();
  private int tokens;

  private ImportImage importing(String name) {
    return importing(name, "import-" + ++tokens);
  }

  private static ImportImage importing(String name, String token) {
    return new ImportImage(
        new ImportImageRequest(
            NORTH.value(),
            List.of(FILE),
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Map.of("team", "web"),
            Traits.NONE,
            token),
        List.of(new FoundFile(FILE, 200L << 20, "1-1")));
  }

  private static ExportImage exporting(Image image, String format) {
    return new ExportImage(
        new ExportImageRequest(
            image.region().value(), image.imageId().value(), "disks", Optional.of("web"), format));
  }

  private void refused(AccountId account, Command command, int status, String code) {
    CommandOutcome outcome = cluster.command(account, command);
    assertThat(EcsCommands.serviceError(command, outcome.refusal().orElseThrow()))
        .isEqualTo(new ServiceError(status, code));
  }

  private static DeleteImage removal(String imageId) {
    return new DeleteImage(Optional.of(NORTH.value()), imageId, Retention.KEEP);
  }

  private Operation operation(CopyJobId id) {
    return cluster.state.find(Operation.class, Operation.KIND + id).orElseThrow();
  }

  private Image imported(String name) {
    cluster.agents(NORTH, 2, 2);
    CopyJobId job = cluster.accepted(ACME, importing(name));
    cluster.work();
    return cluster.image(cluster.target(job, NORTH));
  }

  @Test
  void anImportReadsItsFilesAndEndsByItself() {
    cluster.agents(NORTH, 2, 2);
    CopyJobId job = cluster.accepted(ACME, importing("web"));
    refused(
        ACME,
        removal(cluster.image(cluster.target(job, NORTH)).imageId().value()),
        403,
        "ImageIsImporting");

    cluster.work();

    Image image = cluster.image(cluster.target(job, NORTH));
    assertThat(cluster.job(job).state()).isEqualTo(CopyJob.State.SUCCEEDED);
    assertThat(image.status()).isEqualTo(Image.Status.AVAILABLE);
    assertThat(image.attributes().tags()).containsEntry("team", "web");
    assertThat(ImageProfile.of(cluster.state, image.imageId()).traits()).isEqualTo(Traits.NONE);
    assertThat(cluster.snapshot(cluster.target(job, NORTH)).geometry().sizeBytes())
        .isEqualTo(200L << 20);
  }

  @Test
  void theSameTokenImportsOnce() {
    CopyJobId first = cluster.accepted(ACME, importing("web", "token"));
    ImportImage again = importing("web", "token");

    assertThat(cluster.accepted(ACME, new ImportImage(again.request(), List.of())))
        .isEqualTo(first);
    refused(ACME, importing("other", "token"), 400, "IdempotentParameterMismatch");
    refused(ACME, importing("web"), 400, "InvalidImageName.Duplicated");
  }

  @Test
  void filesTakeAtMostHalfOfTheSlots() {
    cluster.agents(NORTH, 4, 4);
    for (int i = 0; i < 3; i++) {
      cluster.accepted(ACME, importing("web" + i));
      cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    }

    assertThat(cluster.all(TaskMessage.ReadFiles.class)).hasSize(2);
    cluster.perform(cluster.take(TaskMessage.ReadFiles.class));
    assertThat(cluster.all(TaskMessage.ReadFiles.class)).hasSize(2);
  }

  @Test
  void anImportWithARateLimitHoldsUpNoOtherWork() {
    Image image = imported("first");
    CopyJobId slow = cluster.accepted(ACME, importing("slow"));
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
    assertThat(cluster.all(TaskMessage.VerifySnapshots.class)).isEmpty();

    cluster.done(ACME, new Command.LimitJob(slow, Optional.of(1L << 20), Optional.empty()));

    assertThat(cluster.all(TaskMessage.VerifySnapshots.class)).hasSize(1);
  }

  @Test
  void aPausedImportGoesOnAndACancelledOneLeavesNothing() {
    cluster.agents(NORTH, 2, 2);
    CopyJobId job = cluster.accepted(ACME, importing("web"));
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));
    TargetCopy target = cluster.target(job, NORTH);
    cluster.take(TaskMessage.ReadFiles.class);
    cluster.control(job, Command.Action.PAUSE);
    assertThat(cluster.all(TaskMessage.ReadFiles.class)).isEmpty();
    cluster.control(job, Command.Action.RESUME);
    assertThat(cluster.all(TaskMessage.ReadFiles.class)).hasSize(1);

    cluster.done(ACME, new CancelTask(NORTH.value(), job.value()));

    assertThat(cluster.again(target).state()).isInstanceOf(TargetState.Cancelled.class);
    assertThat(cluster.state.find(Image.KIND + target.imageId().orElseThrow())).isEmpty();
    refused(
        ACME, new CancelTask(NORTH.value(), job.value()), 403, "InvalidTaskId.IncorrectTaskStatus");
  }

  @Test
  void anImportIsNotGivenUpForWantOfUploads() {
    cluster.agents(NORTH, 2, 2);
    CopyJobId job = cluster.accepted(ACME, importing("web"));
    cluster.perform(cluster.take(TaskMessage.PrepareTarget.class));

    cluster.pass(Duration.ofHours(30));

    assertThat(cluster.target(job, NORTH).state()).isInstanceOf(TargetState.Creating.class);
    assertThat(cluster.refusal(ACME, TestCluster.complete(cluster.target(job, NORTH), 0)))
        .contains("imports from files and completes by itself");
  }

  @Test
  void anExportIsAnOperationThatItsUserSeesEnd() {
    Image image = imported("web");

    CopyJobId export = cluster.accepted(ACME, exporting(image, "qcow2"));
    refused(ACME, exporting(image, "raw"), 403, "ImageIsExporting");
    refused(ACME, removal(image.imageId().value()), 403, "ImageIsExporting");
    TaskMessage.WriteFiles task = cluster.take(TaskMessage.WriteFiles.class);
    assertThat(task.export().fileName(0)).isEqualTo("web_" + image.imageId() + "_system.qcow2");
    assertThat(task.export().fileName(1)).isEqualTo("web_" + image.imageId() + "_data1.qcow2");
    cluster.perform(task);

    assertThat(operation(export).state()).isEqualTo(Operation.State.SUCCEEDED);
    assertThat(operation(export).endedAt()).contains(cluster.now);
    refused(
        ACME,
        new CancelTask(NORTH.value(), export.value()),
        403,
        "InvalidTaskId.IncorrectTaskStatus");
  }

  @Test
  void aCancelledExportTellsItsAgentAndTakesNoResultThatComesLate() {
    Image image = imported("web");
    CopyJobId export = cluster.accepted(ACME, exporting(image, "raw"));
    TaskMessage.WriteFiles task = cluster.take(TaskMessage.WriteFiles.class);
    refused(BOLD, new CancelTask(NORTH.value(), export.value()), 400, "InvalidTaskId.NotFound");

    cluster.done(ACME, new CancelTask(NORTH.value(), export.value()));

    assertThat(cluster.last.directedJobs()).containsExactly(export);
    assertThat(
            Directives.of(cluster.state, export, cluster.decider().roster(), cluster.now)
                .orElseThrow()
                .targets())
        .containsEntry(
            NORTH, new TargetDirective(TargetDirective.State.CANCELLED, Optional.empty()));
    cluster.perform(task);
    assertThat(operation(export).state()).isEqualTo(Operation.State.CANCELLED);
    assertThat(cluster.all(TaskMessage.WriteFiles.class)).isEmpty();
  }

  @Test
  void aFailedExportSaysWhy() {
    CopyJobId export = cluster.accepted(ACME, exporting(imported("web"), "raw"));

    cluster.fail(cluster.take(TaskMessage.WriteFiles.class), FailureCode.FILE_REFUSED);

    assertThat(operation(export).state()).isEqualTo(Operation.State.FAILED);
    assertThat(operation(export).failure()).contains("because");
  }

  @Test
  void whatMayNotBeExportedIsRefusedAsDocumented() {
    Image image = imported("web");
    Image sealed = cluster.image(ACME, "sealed", Optional.of(true), 0);

    refused(BOLD, exporting(image, "raw"), 404, "InvalidImageId.NotFound");
    refused(ACME, exporting(image, "vdi"), 400, "InvalidImageFormat.Malformed");
    refused(ACME, exporting(sealed, "raw"), 400, "ImageNotSupported");
    refused(
        ACME,
        new ExportImage(
            new ExportImageRequest(
                NORTH.value(), image.imageId().value(), "disks", Optional.of("a/b"), "raw")),
        400,
        "InvalidOSSPrefix.Malformed");
  }

  @Test
  void anotherSnapshotIsMadeOfAnImportedDisk() {
    cluster.agents(NORTH, 2, 2);
    Image image = imported("web");
    Snapshot disk =
        cluster.state.find(Snapshot.class, Snapshot.KIND + image.snapshots().get(0)).orElseThrow();
    String diskId = DiskIds.of(cluster.state, disk).orElseThrow();

    String made = cluster.command(ACME, creating(diskId, "nightly", "t-1")).subject().orElseThrow();
    refused(ACME, creating(diskId, "hourly", "t-2"), 403, "IncorrectDiskStatus.CreatingSnapshot");
    cluster.work();

    Snapshot snapshot = cluster.state.find(Snapshot.class, Snapshot.KIND + made).orElseThrow();
    assertThat(snapshot.status()).isEqualTo(Snapshot.Status.AVAILABLE);
    assertThat(snapshot.name()).isEqualTo("nightly");
    assertThat(DiskIds.of(cluster.state, snapshot)).contains(diskId);
    assertThat(cluster.command(ACME, creating(diskId, "nightly", "t-1")).subject()).contains(made);
    refused(ACME, creating(diskId, "other", "t-1"), 403, "IdempotentParameterMismatch");
    refused(ACME, creating("d-nowhere", "x1", "t-3"), 404, "InvalidDiskId.NotFound");
    refused(BOLD, creating(diskId, "x1", "t-3"), 404, "InvalidDiskId.NotFound");
    refused(ACME, creating(diskId, "automatic", "t-3"), 400, "InvalidSnapshotName.Malformed");
  }

  private static CreateSnapshot creating(String diskId, String name, String token) {
    return new CreateSnapshot(
        new CreateSnapshotRequest(
            diskId,
            Optional.of(name),
            Optional.empty(),
            Optional.empty(),
            Optional.of(7),
            Map.of(),
            token));
  }

  @Test
  void aQuotaHoldsForFiles() {
    cluster.state.apply(Quota.key(ACME, NORTH), new Quota(ACME, NORTH, 1));
    assertThat(imported("web").status()).isEqualTo(Image.Status.CREATE_FAILED);
    cluster.state.apply(Quota.key(ACME, NORTH), new Quota(ACME, NORTH, 0));
    refused(ACME, importing("db"), 403, "QuotaExceed.Snapshot");
  }

  @Test
  void theRecordOfTheFilesEndsWithTheLastImageOfItsImport() {
    Image image = imported("web");
    var request =
        new CatalogCommand.CreateImageRequest(
            NORTH.value(),
            List.of(image.snapshots().get(0).value()),
            Optional.of("twin"),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Traits.NONE,
            "t-1");
    String twin =
        cluster.command(ACME, new CatalogCommand.CreateImage(request)).subject().orElseThrow();

    cluster.done(ACME, removal(twin));
    assertThat(cluster.state.byPrefix(ImportSource.KIND)).hasSize(1);

    cluster.done(ACME, removal(image.imageId().value()));
    assertThat(cluster.state.byPrefix(ImportSource.KIND)).isEmpty();
  }

  @Test
  void aLostSnapshotOfADiskDoesNotPreventTheNextOne() {
    SnapshotId disk = imported("web").snapshots().get(0);
    String first =
        cluster
            .command(ACME, TestImages.snapshotOf(cluster, disk, "first"))
            .subject()
            .orElseThrow();
    cluster.work();
    Snapshot lost = cluster.state.snapshot(first).orElseThrow().lost();
    cluster.state.apply(lost.key(), lost);

    assertThat(cluster.command(ACME, TestImages.snapshotOf(cluster, disk, "second")).refusal())
        .isEmpty();
  }
}
