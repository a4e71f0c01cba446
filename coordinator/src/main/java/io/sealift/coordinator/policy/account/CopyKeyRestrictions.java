package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.Optional;
import java.util.Set;

/**
 * Restricts an access key with the permission {@code copy}, such as that of a Kafka producer. The
 * engine applies these rules to the requests of all APIs. Confined to the thread that may read the
 * state.
 *
 * @param account the account that owns the access key
 */
public record CopyKeyRestrictions(
    ClusterState state, AccountId account, String accessKeyId, AccessScope scope) {
  private static final String FIELD = "authorization";

  /** Returns the restrictions of a copy key. Empty for an unknown key, and for all other keys. */
  public static Optional<CopyKeyRestrictions> of(ClusterState state, String accessKeyId) {
    return state
        .accessKeys()
        .find(accessKeyId)
        .flatMap(StoredAccessKey::scope)
        .filter(AccessScope::onlyCopies)
        .map(scope ->
            new CopyKeyRestrictions(
                state, state.accessKeys().ownerOf(accessKeyId).orElseThrow(), accessKeyId, scope));
  }

  /**
   * Checks a command against the access key that has sent it. Commands of other than copy keys
   * pass.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE}, {@code NOT_PERMITTED} or {@code NOT_FOUND}
   */
  public static void requireCommand(ClusterState state, String accessKeyId, Command command) {
    boolean concernsCopy =
        command instanceof Command.SubmitCopy
            || command instanceof Command.ControlJob
            || command instanceof CatalogCommand.CancelCopy;
    // The scope of a key that was deleted while its request was in flight is unknown.
    if (concernsCopy && state.accessKeys().ownerOf(accessKeyId).isEmpty()) {
      throw RefusedException.notPermitted(FIELD, "this access key was deleted");
    }
    of(state, accessKeyId).ifPresent(restrictions -> restrictions.require(command));
  }

  private void require(Command command) {
    switch (command) {
      case Command.SubmitCopy submit -> requireCopy(submit.request(), submit.options());
      case Command.ControlJob control when control.action() == Command.Action.CANCEL ->
          requireOwnJob(control.jobId());
      case CatalogCommand.CancelCopy cancel ->
          requireOwnJob(
              state
                  .image(cancel.imageId())
                  .filter(image -> image.account().equals(account) && scope.covers(account, image))
                  .orElseThrow(() -> AccountScopedLookup.noImage(cancel.imageId()))
                  .jobId());
      default -> throw outOfScope();
    }
  }

  /**
   * Checks the regions, the source, the names and the bases of a copy. A source outside the scope
   * gets the same refusal whether it exists or not.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE} or {@code NOT_PERMITTED}
   */
  private void requireCopy(CopyRequest request, Set<CopyOption> options) {
    requireRegion(request.region());
    Optional<ImageNameId> source = request.imageId().flatMap(this::nameOf);
    requireName(source);
    for (CopyTargetRequest target : request.targets()) {
      requireRegion(target.region());
      target.baseId().ifPresent(base -> requireName(nameOf(base)));
      source.ifPresent(name -> requireDestination(name, target, options));
      if (source.isPresent()
          && target.name().filter(name -> !name.equals(source.get().name())).isPresent()) {
        request.imageId().ifPresent(this::requireReleased);
      }
    }
  }

  private void requireDestination(
      ImageNameId source, CopyTargetRequest target, Set<CopyOption> options) {
    if (target.name().isEmpty() && options.contains(CopyOption.ALWAYS_NEW_IMAGE)) {
      requireName(Optional.empty()); // The copy gets no name.
      return;
    }
    target.name().ifPresent(name -> RequestFieldValidator.name("name", name));
    ImageNameId destination = new ImageNameId(account, target.name().orElse(source.name()));
    requireName(Optional.of(destination));
    if (!destination.equals(source) && isPublished(new ImageVersions(state, destination))) {
      throw RefusedException.notPermitted(
          FIELD,
          "a copy key cannot add a version to %s, which has a rule or imported versions; give the copy another name"
              .formatted(destination.name()));
    }
  }

  /**
   * Whether the owner decides about the name's versions. A new version would change what hosts
   * boot, and let the rule's retention delete an older one.
   */
  private static boolean isPublished(ImageVersions versions) {
    return versions.rule().isPresent()
        || versions
            .newestFirst()
            .flatMap(version -> versions.images(version.id()))
            .anyMatch(image -> image.source().isEmpty());
  }

  /** Under another name, a version would start as released, and hosts would take it. */
  private void requireReleased(String image) {
    Version version = ImageReference.require(state, account, image).version();
    if (!version.has(Version.Status.RELEASED)) {
      throw RefusedException.notPermitted(
          FIELD,
          "a copy key cannot give another name to %s, which is not released"
              .formatted(version.id()));
    }
  }

  private Optional<ImageNameId> nameOf(String image) {
    return ImageReference.find(state, account, image).map(reference -> reference.versions().id());
  }

  private void requireRegion(String region) {
    if (!scope.covers(region)) {
      throw outOfScope();
    }
  }

  /** An empty name stands for a snapshot, or for an image that is unknown or has no name. */
  private void requireName(Optional<ImageNameId> name) {
    if (!covers(name)) {
      throw outOfScope();
    }
  }

  private boolean covers(Optional<ImageNameId> name) {
    return name.map(nameId -> scope.covers(account, nameId)).orElse(scope.images().isEmpty());
  }

  private void requireOwnJob(CopyJobId id) {
    CopyJob job =
        state
            .job(id)
            .filter(this::canSee)
            .orElseThrow(() -> RefusedException.notFound("jobId", "there is no " + id));
    if (!hasSubmitted(job)) {
      throw RefusedException.notPermitted(
          FIELD, "a copy key can cancel only the jobs that it has submitted");
    }
  }

  private boolean hasSubmitted(CopyJob job) {
    return job.accessKeyId().equals(Optional.of(accessKeyId));
  }

  /** Whether the key may follow the job, which is true for each copy within its scope. */
  public boolean canSee(CopyJob job) {
    return hasSubmitted(job)
        || (job.account().equals(account)
            && (job.kind() == JobKind.COPY || job.kind() == JobKind.SNAPSHOT_COPY)
            && job.sourceRegion().filter(scope::covers).isPresent()
            && job.targets().stream().allMatch(scope::covers)
            && covers(job.imageVersion().map(VersionId::nameId))
            && state.targets(job).stream()
                .flatMap(target -> target.image(state).stream())
                .allMatch(image -> scope.covers(account, image)));
  }

  private RefusedException outOfScope() {
    return new RefusedException(RefusalReason.OUT_OF_SCOPE, FIELD, scope.describe());
  }
}
