package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.CompleteImport;
import io.sealift.coordinator.command.Command.SubmitImport;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.account.PushKeyRestrictions;
import io.sealift.coordinator.policy.account.SeedKeyRestrictions;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.copy.SharedFiles;
import io.sealift.coordinator.policy.imports.ImportVersionMatcher;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.UploadComplete;
import io.sealift.protocol.message.SegmentFileName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The REST endpoints under {@code /v1/imports}, which start and complete imports and issue their
 * upload tickets.
 */
public record ImportsResource(TransferTicketIssuer ticketIssuer) {
  private static final String ID = "jobId";

  /**
   * The body limit of the request that completes an import. It is large, because the request lists
   * the data segments of every disk. A disk of 32 TiB has 32,768 segments.
   */
  private static final int MAX_COMPLETE_BODY_BYTES = 1 << 20;

  private static final Refusal NO_UPLOADS =
      Refusal.of(
              RefusalReason.NOT_FOUND, "path", "a coordinator takes no disks, only an agent does")
          .with(Remedy.of("to upload a disk", "image import", "FILE"));

  private record PendingUpload(TargetCopy target, List<TransferTicketIssuer.Upload> disks) {}

  public void addTo(Routes routes) {
    routes
        .change(TransferApi.CREATE_IMPORT, this::createImport)
        .post(TransferApi.CHECK_IMPORT, this::checkImport)
        .post(TransferApi.UPLOAD_IMPORT, this::uploadImport)
        .change(TransferApi.COMPLETE_IMPORT, MAX_COMPLETE_BODY_BYTES, this::completeImport)
        .refuse("/v1/uploads/*", NO_UPLOADS);
  }

  /**
   * Starts the import of a new version, resumes an unfinished import, or reports that the version
   * already exists. The request is idempotent, even with another request token. The status is 202
   * if there is a job.
   */
  private CompletionStage<Response> createImport(RestCall call) {
    ImportRequest request = call.body(ImportRequest.class);
    call.services()
        .replica()
        .visit(state -> AccessKeyRestrictions.requireImport(state, call.identity(), request));
    Command submit = new SubmitImport(request, Optional.of(call.identity().accessKeyId()));
    return call.services()
        .commands()
        .decide(call, submit, outcome -> toResponse(outcome.importAnswer().orElseThrow()));
  }

  /**
   * Predicts the result of an import request without changing anything. If the request lists no
   * disks, only its other fields are validated.
   */
  private CompletionStage<Response> checkImport(RestCall call) {
    ImportRequest request = call.body(ImportRequest.class);
    call.services()
        .replica()
        .visit(state -> AccessKeyRestrictions.requireImport(state, call.identity(), request));
    return completedFuture(Response.ok(call.read(state -> predictImport(state, call, request))));
  }

  private static ImportAnswer predictImport(
      ClusterState state, RestCall call, ImportRequest request) {
    var matcher =
        new ImportVersionMatcher(
            state,
            call.account(),
            request,
            call.identity()::covers,
            new PushKeyRestrictions(state, call.identity().accessKeyId())::controls);
    return SeedKeyRestrictions.of(state, call.account(), call.identity().scope())
        .map(key -> matcher.toResponse(key.match(request)))
        .orElseGet(matcher::dryRun)
        .withAllowedDefects(Optional.of(matcher.allowedDefects()));
  }

  private static Response toResponse(ImportAnswer importAnswer) {
    return importAnswer.jobId().isPresent()
        ? Response.accepted(importAnswer)
        : Response.ok(importAnswer);
  }

  private static ImageId imageOf(TargetCopy target) {
    return target
        .imageId()
        .orElseThrow(() -> new IllegalStateException("an import makes no image"));
  }

  /** Returns a ticket for each disk of an import. Agents accept tickets for 30 minutes. */
  private CompletionStage<Response> uploadImport(RestCall call) {
    call.requireNoBody();
    CopyJobId id = call.id(ID, CopyJobId::new);
    PendingUpload upload =
        call.read(state ->
            pendingUpload(state, call.identity(), requireImportTarget(state, call.account(), id)));
    return completedFuture(
        Response.ok(
            ticketIssuer.issueUploadTickets(
                call.identity(),
                id,
                upload.target().region(),
                upload.disks(),
                TransferTicketIssuer.rights(
                    call, imageOf(upload.target()), upload.target().keyReference()),
                call.now())));
  }

  private static PendingUpload pendingUpload(
      ClusterState state, CallerIdentity caller, TargetCopy target) {
    new PushKeyRestrictions(state, caller.accessKeyId()).requireControl(target.jobId());
    if (!(target.state() instanceof TargetState.Creating)) {
      throw RefusedException.conflict(
          "jobId", "the import accepts blocks only while it is CREATING");
    }
    return new PendingUpload(
        target,
        IntStream.range(0, target.snapshots().size())
            .mapToObj(position -> diskUpload(state, caller, target, position))
            .toList());
  }

  private static TransferTicketIssuer.Upload diskUpload(
      ClusterState state, CallerIdentity caller, TargetCopy target, int position) {
    SnapshotId id = target.snapshots().get(position);
    Snapshot snapshot =
        state
            .find(Snapshot.class, Snapshot.KIND + id)
            .orElseThrow(() -> new IllegalStateException("a target's snapshot is missing"));
    Optional<SnapshotId> base =
        new DeltaBaseSelector(state).selectForImport(target, position, snapshot, caller::covers);
    return new TransferTicketIssuer.Upload(
        snapshot.geometry(),
        snapshot.compressed(),
        snapshot
            .prepared()
            .orElseThrow(
                () -> RefusedException.conflict("jobId", "the import is not prepared yet")),
        base,
        new SharedFiles(state).sharing(snapshot, base),
        QuotaValidator.remainingBytes(state, target.account(), target.region()),
        state.segments().of(id).values().stream()
            .map(receipt -> new SegmentFileName(receipt.segment(), receipt.attempt()))
            .toList());
  }

  /** Completes an import after every block was uploaded. */
  private CompletionStage<Response> completeImport(RestCall call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    UploadComplete body = call.body(UploadComplete.class);
    return call.send(new CompleteImport(id, body.disks()), subject -> Response.empty());
  }

  private static TargetCopy requireImportTarget(
      ClusterState state, AccountId account, CopyJobId id) {
    return JobReader.find(state, account, id)
        .filter(job -> job.kind() == JobKind.IMPORT)
        .flatMap(job -> state.targets(job).stream().findFirst())
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }
}
