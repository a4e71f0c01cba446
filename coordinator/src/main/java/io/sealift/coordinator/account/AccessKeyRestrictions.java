package io.sealift.coordinator.account;

import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.policy.account.SeedKeyRestrictions;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.ReadableTime;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionApi;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restricts what a scoped or expiring access key may do, in all APIs. Actions are allowlisted, so a
 * new action is refused for these keys until it is added here. Action names match those in the
 * audit log.
 */
public final class AccessKeyRestrictions {
  /**
   * The API actions allowed to an access key with the {@code pull} scope. Actions that return lists
   * must filter by {@link CallerIdentity#covers}.
   */
  private static final Set<String> PULL_ACTIONS =
      Set.of(
          AccountApi.CREATE_SESSION.toString(),
          AccountApi.GET_SESSION.toString(),
          AccountApi.END_SESSION.toString(),
          AccountApi.CREATE_TOKEN.toString(),
          AccountApi.CREATE_SIGN_IN_LINK.toString(),
          RegionApi.LIST_REGIONS.toString(),
          RegionApi.LIST_SITES.toString(),
          RegionApi.LIST_PROBLEMS.toString(),
          VersionApi.LIST_NAMES.toString(),
          VersionApi.LOOK_UP_IMAGE.toString(),
          ImageApi.LIST_IMAGES.toString(),
          ImageApi.GET_IMAGE.toString(),
          TransferApi.DOWNLOAD_IMAGE.toString(),
          TransferApi.READ_IMAGE.toString(),
          TransferApi.REPORT_MISMATCH.toString(),
          HostReportApi.REPORT_HOST.toString(),
          HostReportApi.REMOVE_HOST.toString(),
          ImageHoldApi.ADD_HOLD.toString(),
          ImageHoldApi.REMOVE_HOLD.toString(),
          "ecs:DescribeRegions",
          "ecs:DescribeImages",
          "ecs:DescribeImageFromFamily");

  private static final Set<String> PUSH_ACTIONS =
      Set.of(
          TransferApi.CREATE_IMPORT.toString(),
          TransferApi.CHECK_IMPORT.toString(),
          TransferApi.UPLOAD_IMPORT.toString(),
          TransferApi.COMPLETE_IMPORT.toString(),
          VersionApi.SIGN_VERSION.toString(),
          JobApi.GET_JOB.toString(),
          JobApi.FOLLOW_JOB.toString(),
          JobApi.SHOW_TIMELINE.toString(),
          JobApi.CANCEL_JOB.toString(),
          KeyApi.LIST_KEYS.toString(),
          KeyApi.GET_KEY.toString());

  /**
   * The API actions allowed to an access key with the {@code seed} scope: those that the commands
   * {@code login}, {@code status} and {@code image import} need. Listing images is excluded,
   * because a thief of the key could use the listed digests to start bogus imports.
   */
  private static final Set<String> SEED_ACTIONS =
      Set.of(
          AccountApi.GET_SESSION.toString(),
          RegionApi.LIST_REGIONS.toString(),
          RegionApi.LIST_SITES.toString(),
          RegionApi.LIST_PROBLEMS.toString(),
          TransferApi.CREATE_IMPORT.toString(),
          TransferApi.CHECK_IMPORT.toString(),
          TransferApi.UPLOAD_IMPORT.toString(),
          TransferApi.COMPLETE_IMPORT.toString(),
          JobApi.GET_JOB.toString(),
          JobApi.CANCEL_JOB.toString(),
          ImageApi.GET_IMAGE.toString());

  /**
   * The API actions allowed to an access key with the {@code copy} scope. None of them returns a
   * ticket or a data key. {@link CopyKeyRestrictions} checks the objects of these requests.
   */
  private static final Set<String> COPY_ACTIONS =
      Set.of(
          AccountApi.GET_SESSION.toString(),
          AccountApi.CREATE_TOKEN.toString(),
          RegionApi.LIST_REGIONS.toString(),
          RegionApi.LIST_SITES.toString(),
          RegionApi.LIST_PROBLEMS.toString(),
          VersionApi.LIST_NAMES.toString(),
          VersionApi.LOOK_UP_IMAGE.toString(),
          ImageApi.LIST_IMAGES.toString(),
          ImageApi.GET_IMAGE.toString(),
          KeyApi.LIST_KEYS.toString(),
          KeyApi.GET_KEY.toString(),
          JobApi.CREATE_JOB.toString(),
          JobApi.GET_JOB.toString(),
          JobApi.FOLLOW_JOB.toString(),
          JobApi.SHOW_TIMELINE.toString(),
          JobApi.CANCEL_JOB.toString(),
          KafkaRecordAuthenticator.ACTION,
          "ecs:DescribeRegions",
          "ecs:DescribeImages",
          "ecs:DescribeImageFromFamily",
          "ecs:CopyImage",
          "ecs:CancelCopyImage");

  /**
   * The actions that an administrator may perform for another account. None of them reads or
   * imports a disk, gives access to one, or disables a key.
   */
  private static final Set<String> IMPERSONATION_ACTIONS =
      Stream.of(
              ImageApi.LIST_IMAGES,
              ImageApi.GET_IMAGE,
              ImageApi.VERIFY_IMAGE,
              ImageApi.REPAIR_IMAGE,
              ImageApi.DELETE_IMAGE,
              ImageHoldApi.REMOVE_HOLD,
              KeyApi.LIST_KEYS,
              KeyApi.GET_KEY,
              KeyApi.ENABLE_KEY,
              KeyApi.CANCEL_KEY_DELETION)
          .map(ApiRoute::toString)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * The REST paths under which an administrator may perform any action on behalf of another
   * account.
   */
  private static final Pattern IMPERSONATION_PATHS =
      Pattern.compile("[A-Z]+ /v1/(names|versions|lookup|jobs|operations)(/.*)?");

  private static final Pattern ADMIN_COMMANDS =
      Pattern.compile("(region|account) .*|rebuild|confirm-restore");

  private static final String FIELD = "authorization";

  private AccessKeyRestrictions() {}

  /** Whether an administrator may request this action for another account. */
  public static boolean allowsImpersonation(String action) {
    return IMPERSONATION_ACTIONS.contains(action) || IMPERSONATION_PATHS.matcher(action).matches();
  }

  /**
   * Adapts a remedy (the command suggested in an error message) to the caller's permissions. If the
   * caller may not run that command, adds a hint such as "ask an administrator".
   *
   * @param owner the account that owns the affected resources
   */
  public static Remedy remedyFor(CallerIdentity caller, AccountId owner, Remedy remedy) {
    if (caller.role() == AccountRole.ADMINISTRATOR || caller.equals(CallerIdentity.ANONYMOUS)) {
      return owner.equals(caller.account()) ? remedy : remedy.forAccount(owner);
    }
    String command = remedy.command();
    boolean mayRun =
        !Remedy.takesAccount(command)
            || (command.equals("image list") && !caller.onlySeeds())
            || (caller.scope().isEmpty() && (caller.mayChange() || command.endsWith(" list")));
    String whomToAsk =
        ADMIN_COMMANDS.matcher(command).matches() ? "an administrator" : mayRun ? "" : "the owner";
    return whomToAsk.isEmpty()
        ? remedy
        : new Remedy(
            "%s (ask %s)".formatted(remedy.purpose(), whomToAsk), command, remedy.arguments());
  }

  /**
   * Refuses the request if the caller's access key has expired, or if its scope does not allow the
   * action.
   */
  static void requireAction(CallerIdentity caller, String action, Instant now) {
    if (caller.hasExpired(now)) {
      throw new RefusedException(
          RefusalReason.EXPIRED_ACCESS_KEY,
          FIELD,
          ReadableTime.utc(caller.expiresAt().orElseThrow()));
    }
    requireScope(
        caller,
        scope ->
            switch (scope.allow()) {
              case PULL -> PULL_ACTIONS.contains(action);
              case PUSH -> PULL_ACTIONS.contains(action) || PUSH_ACTIONS.contains(action);
              case SEED -> SEED_ACTIONS.contains(action);
              case COPY -> COPY_ACTIONS.contains(action);
            });
  }

  /**
   * Checks that the resources in the request's path are within the access key's scope. A resource
   * outside the scope is reported as not found.
   */
  static void requireResourcesInScope(
      ClusterState state, CallerIdentity caller, Map<String, String> pathParameters) {
    Optional<SeedKeyRestrictions> seedKey =
        SeedKeyRestrictions.of(state, caller.account(), caller.scope());
    Predicate<Image> isImageInScope =
        image -> seedKey.map(key -> key.canSee(image)).orElseGet(() -> caller.covers(image));
    Predicate<CopyJob> isJobInScope =
        job ->
            seedKey
                .map(key -> key.canSee(job))
                .or(() ->
                    CopyKeyRestrictions.of(state, caller.accessKeyId()).map(key -> key.canSee(job)))
                .orElseGet(() -> isImportOf(state, caller, job));
    pathParameters.forEach((field, id) -> {
      boolean isCovered =
          switch (field) {
            case "imageId" -> state.image(id).filter(isImageInScope).isPresent();
            case "jobId" -> state.job(id).filter(isJobInScope).isPresent();
            case "keyId" ->
                state.key(id).filter(key -> caller.covers(key.description().region())).isPresent();
            default -> true;
          };
      if (!isCovered) {
        throw RefusedException.notFound(field, "there is no " + id);
      }
    });
  }

  /**
   * Whether the job is an import within the caller's scope. A cancelled import counts even though
   * it has no image, so that its client can still read the result.
   */
  private static boolean isImportOf(ClusterState state, CallerIdentity caller, CopyJob job) {
    return job.kind() == JobKind.IMPORT
        && job.account().equals(caller.account())
        && state.targets(job).stream()
            .allMatch(target ->
                caller.covers(target.region())
                    && target
                        .image(state)
                        .map(caller::covers)
                        .or(() ->
                            job.imageVersion().map(version -> caller.covers(version.nameId())))
                        .orElse(true));
  }

  /**
   * Checks that the caller's scope includes the region.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE} otherwise
   */
  public static void requireRegion(CallerIdentity caller, String region) {
    requireScope(caller, scope -> scope.covers(region));
  }

  /**
   * Checks that the caller's scope covers an import's region, image name and base image. The base
   * image is checked because the upload skips blocks that the base has, which tells the caller
   * about the base's content.
   *
   * @throws RefusedException with {@code OUT_OF_SCOPE} otherwise
   */
  public static void requireImport(
      ClusterState state, CallerIdentity caller, ImportRequest request) {
    if (caller.scope().isEmpty()) {
      return;
    }
    RequestFieldValidator.name("name", request.name());
    requireRegion(caller, request.region());
    if (!caller.covers(new ImageNameId(caller.account(), request.name()))) {
      String detail =
          "%s, but the image's name is \"%s\""
              .formatted(caller.scope().get().describe(), request.name());
      // Without --name, the name comes from the file, which CI jobs often number.
      throw new RefusedException(
          Refusal.of(RefusalReason.OUT_OF_SCOPE, FIELD, detail)
              .with(Remedy.of("or to set the name", "image import", "FILE", "--name", "NAME")));
    }
    requireScope(
        caller, scope -> request.baseId().flatMap(state::image).map(caller::covers).orElse(true));
  }

  /**
   * Refuses to create an access key that expires later than the caller's own. Scopes need no such
   * comparison, because a scoped key cannot create keys at all.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the new key would expire later
   */
  public static void requireNoLaterExpiry(CallerIdentity caller, Optional<Instant> expiresAt) {
    if (expiresAt.orElse(Instant.MAX).isAfter(caller.expiresAt().orElse(Instant.MAX))) {
      throw RefusedException.notPermitted(
          FIELD,
          "this access key expires on %s, and cannot create one that works longer"
              .formatted(ReadableTime.utc(caller.expiresAt().orElseThrow())));
    }
  }

  private static void requireScope(CallerIdentity caller, Predicate<AccessScope> allows) {
    if (caller.scope().filter(allows.negate()).isPresent()) {
      throw new RefusedException(
          RefusalReason.OUT_OF_SCOPE, FIELD, caller.scope().get().describe());
    }
  }
}
