package io.sealift.coordinator.decision.lifecycle;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.PublisherSignatureValidator;
import io.sealift.coordinator.policy.account.PushKeyRestrictions;
import io.sealift.coordinator.policy.account.SeedKeyRestrictions;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.policy.imports.ImportPlan;
import io.sealift.coordinator.policy.imports.ImportRequestValidator;
import io.sealift.coordinator.policy.imports.ImportVersionMatch;
import io.sealift.coordinator.policy.imports.ImportVersionMatcher;
import io.sealift.coordinator.policy.imports.NextVersionValidator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportAnswerBuilder;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyRequestBuilder;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.CopyTargetRequestBuilder;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides an import request atomically. A client can therefore safely retry after any interruption,
 * and two clients importing the same file get the same version.
 */
public final class ImportDecider implements Decider {
  /** An import without progress for this time has probably lost its client. */
  private static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(10);

  private final DecisionContext context;
  private final AccountId account;
  private final Command.SubmitImport command;
  private final ImportRequest request;

  public ImportDecider(DecisionContext context, AccountId account, Command.SubmitImport command) {
    this.context = context;
    this.account = account;
    this.command = command;
    this.request = command.request();
  }

  @Override
  public DecisionContext context() {
    return context;
  }

  /**
   * Compares the import with the existing versions, and returns what the client must do next.
   * Starts an upload or copy job only if needed: a repeated request token gets its earlier job.
   *
   * @throws RefusedException with {@code IMPORT_RUNNING} while another client imports the same
   *     build, with {@code TOKEN_REUSED} if the token belongs to another request, or if the request
   *     fails import or copy validation
   */
  public ImportAnswer decide() {
    Optional<CopyJobId> earlierJob = jobs().findByToken(account, request.requestToken(), request);
    ImportVersionMatcher matcher =
        new ImportVersionMatcher(state(), account, request, this::isInScope, this::controls);
    Optional<SeedKeyRestrictions> seedKey = seedKey();
    if (earlierJob.isPresent()) {
      seedKey.ifPresent(key -> key.requireSeed(earlierJob.get()));
      return answerRetry(matcher, earlierJob.get());
    }
    if (request.disks().isEmpty()
        && request.digest().isEmpty()
        && request.importedFrom().isEmpty()) {
      throw new RefusedException(RefusalReason.WRONG_DISKS, "disks", 0);
    }
    ImportVersionMatch match = seedKey.map(key -> key.match(request)).orElseGet(matcher::match);
    if (match.outcome() == Outcome.OLDER_VERSION) {
      // The answer names a version with another build, which the request must not sign or adopt.
      return start(matcher, match);
    }
    Optional<PublisherSignature> signature =
        request
            .signature()
            .map(signatureText -> verifySignature(matcher.statement(match), signatureText));
    ImportAnswer answer = start(matcher, match);
    signature.ifPresent(verified ->
        versionLifecycle().sign(nameId().version(answer.version().orElseThrow()), verified));
    ImageVersions versions = new ImageVersions(state(), nameId());
    if (seedKey.isEmpty() && !request.disks().isEmpty()) {
      answer.version().flatMap(versions::find).ifPresent(this::adoptIfUntrusted);
    }
    Optional<String> unsignedNotice =
        answer
            .version()
            .flatMap(versions::find)
            .filter(version ->
                !version.has(Version.Status.RELEASED) && versions.lacksSignature(version))
            .map(version ->
                "%s is not copied or released until a key of its rule signs it"
                    .formatted(version.id()));
    return answer.withNotices(
        Stream.concat(answer.notices().stream(), unsignedNotice.stream()).toList());
  }

  /**
   * Makes this access key the importer of an unreleased version whose own key no longer works. The
   * request has the same build, so a CI job with a new key gets its version released.
   */
  private void adoptIfUntrusted(Version version) {
    if (!version.isTrusted() && !version.has(Version.Status.RELEASED)) {
      changes()
          .put(
              version.withImporter(
                  command.accessKeyId().map(key -> new Version.Importer(key, true))));
    }
  }

  private PublisherSignature verifySignature(
      Optional<PublisherStatement> statement, String signatureText) {
    if (request.disks().isEmpty()) {
      throw RefusedException.invalid("signature", "is only for a request with disks");
    }
    return new PublisherSignatureValidator(new ImageVersions(state(), nameId()))
        .check(statement.orElseThrow(), signatureText, command.accessKeyId());
  }

  private ImageNameId nameId() {
    return new ImageNameId(account, request.name());
  }

  private ImportAnswer start(ImportVersionMatcher matcher, ImportVersionMatch match) {
    return switch (match.outcome()) {
      case DISKS_NEEDED -> matcher.toResponse(match);
      case UP_TO_DATE, OLDER_VERSION ->
          matcher.toResponse(match).withImageId(match.image().map(Image::imageId));
      case CONTINUES -> answer(matcher, match, match.image().orElseThrow().jobId());
      case COPIES -> copy(matcher, match);
      case NEW_VERSION, FILLS -> upload(matcher, match);
    };
  }

  private ImportAnswer upload(ImportVersionMatcher matcher, ImportVersionMatch match) {
    requireRoom();
    match.competingImports().forEach(this::requireAbandoned);
    ImportPlan plan =
        new ImportRequestValidator(state(), account)
            .plan(policy().catalog(), request, match.seed());
    VersionId version = plan.version().orElseThrow();
    int highest = new ImageVersions(state(), version.nameId()).highestNumber();
    Optional<String> skipNotice =
        version.number() > highest + 1
            ? Optional.of(
                "%s skips numbers, so that no number from before a restore is used twice"
                    .formatted(version))
            : Optional.empty();
    CopyJobId job = new ImportJobFactory(context).create(account, command, plan, this::isInScope);
    return answer(matcher, match.withNotice(skipNotice), job);
  }

  /**
   * Refuses this import if {@code rival}, a concurrent import of the same file, is still making
   * progress. This way, two CI jobs importing the same file create only one version, even with
   * different labels or regions.
   */
  private void requireAbandoned(Image rival) {
    TargetId id = new TargetId(rival.jobId(), rival.region());
    TargetState current = state().target(id).orElseThrow().state();
    Duration idle =
        current instanceof TargetState.Creating
            ? Duration.between(liveness().lastUpload(id, engineTime()), engineTime())
            // The wall clock is safe here: at worst, a clock jump makes the concurrent import count
            // as abandoned too early.
            : Duration.between(current.since(), now()).abs();
    if (idle.compareTo(ABANDON_TIMEOUT) < 0) {
      throw new RefusedException(
          RefusalReason.IMPORT_RUNNING, "name", rival.jobId(), rival.version());
    }
  }

  /**
   * Copies the version from another region instead of uploading it, or joins a running copy. {@link
   * CopyRequestValidator} refuses the request if that copy uses another encryption key.
   */
  private ImportAnswer copy(ImportVersionMatcher matcher, ImportVersionMatch match) {
    Image source = mostReachableSource(match.image().orElseThrow());
    if (hasScope() && request.disks().isEmpty()) {
      // A scoped access key may not start or watch a copy, so ask the client for its disks.
      return matcher.toResponse(ImportVersionMatch.of(Outcome.DISKS_NEEDED));
    }
    CopyPlan plan;
    try {
      plan =
          new CopyRequestValidator(state(), policy().catalog(), policy().maxTargets(), account)
              .check(copyRequestFor(source), Set.of());
    } catch (RefusedException e) {
      if (e.refusal().reason() != RefusalReason.COPY_RUNNING || hasScope()) {
        throw e;
      }
      ImageVersions versions = new ImageVersions(state(), source.version().nameId());
      return answer(
          matcher, match, versions.in(source.version(), region()).orElseThrow(() -> e).jobId());
    }
    if (hasScope()) {
      throw RefusedException.notPermitted(
          "authorization",
          "%s must be copied from region %s, and this access key may not start copies"
              .formatted(source.version(), source.region()));
    }
    requireRoom();
    return answer(matcher, match, jobs().copy(account, plan, request).jobId());
  }

  private CopyRequest copyRequestFor(Image source) {
    CopyTargetRequest target =
        CopyTargetRequestBuilder.builder()
            .region(request.region())
            .encrypt(request.encrypt())
            .keyId(request.keyId())
            .build();
    return CopyRequestBuilder.builder()
        .requestToken(request.requestToken())
        .region(source.region().value())
        .imageId(Optional.of(source.imageId().value()))
        .targets(List.of(target))
        .build();
  }

  /**
   * Answers a retried import request with the job that was created for the same request token. If
   * that job is an upload, the upload is resumed.
   */
  private ImportAnswer answerRetry(ImportVersionMatcher matcher, CopyJobId job) {
    boolean isCopy =
        state().job(job).filter(existingJob -> existingJob.kind() == JobKind.COPY).isPresent();
    return answer(matcher, ImportVersionMatch.of(isCopy ? Outcome.COPIES : Outcome.CONTINUES), job);
  }

  private ImportAnswer answer(
      ImportVersionMatcher matcher, ImportVersionMatch match, CopyJobId job) {
    Optional<TargetCopy> target = state().target(new TargetId(job, region()));
    Optional<VersionId> version =
        target
            .flatMap(copy -> copy.image(state()))
            .map(Image::version)
            .or(() -> state().job(job).flatMap(CopyJob::imageVersion));
    return ImportAnswerBuilder.builder()
        .outcome(match.outcome())
        .name(request.name())
        .version(version.map(VersionId::number))
        .imageId(target.flatMap(TargetCopy::imageId))
        .jobId(Optional.of(job))
        .transfer(target.filter(TargetCopy::imported).map(copy -> copy.transfer().lowerCaseName()))
        .notices(match.notices())
        .unfinished(matcher.unfinishedImports(version))
        .sharedPercent(
            match.outcome() == Outcome.NEW_VERSION
                ? new NextVersionValidator(new ImageVersions(state(), nameId()), request)
                    .sharedPercent(this::isInScope)
                : Optional.empty())
        .olderVersion(match.olderVersion().map(VersionId::number))
        .build();
  }

  private void requireRoom() {
    if (command.noRoom().isPresent()) {
      throw new RefusedException(command.noRoom().get());
    }
  }

  private RegionId region() {
    return new RegionId(request.region());
  }

  private Optional<SeedKeyRestrictions> seedKey() {
    return command
        .accessKeyId()
        .flatMap(key -> SeedKeyRestrictions.ofAccessKey(state(), account, key));
  }

  private boolean controls(CopyJobId job) {
    return command
        .accessKeyId()
        .map(key -> new PushKeyRestrictions(state(), key).controls(job))
        .orElse(true);
  }

  private boolean hasScope() {
    return command.accessKeyId().filter(state().accessKeys()::isScoped).isPresent();
  }

  private boolean isInScope(Image image) {
    return command
        .accessKeyId()
        .map(key -> state().account(account).filter(owner -> owner.covers(key, image)).isPresent())
        .orElse(true);
  }

  /** Returns this image, or another one of its version that the region reaches better. */
  private Image mostReachableSource(Image found) {
    ImageVersions versions = new ImageVersions(state(), nameId());
    Stream<Image> others =
        versions
            .images(found.version())
            .filter(
                image -> isInScope(image) && hasAgent(image.region()) && versions.isUsable(image))
            .filter(image -> ImageStatusResolver.of(state(), image) == ImageStatus.AVAILABLE);
    return Stream.concat(Stream.of(found), others)
        .min(Comparator.comparing(image -> roster().link(image.region(), region()).rank()))
        .orElseThrow();
  }
}
