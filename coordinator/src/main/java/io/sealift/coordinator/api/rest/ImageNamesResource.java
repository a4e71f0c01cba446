package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.RouteHandler;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.replication.ReleasableVersions;
import io.sealift.coordinator.policy.replication.ReplicationRetryPolicy;
import io.sealift.coordinator.policy.replication.ReplicationRuleValidator;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.ImageNameQuery;
import io.sealift.coordinator.query.ImageNameReader;
import io.sealift.coordinator.query.ImageNameScopeFilter;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.api.VersionApi.ImageLookup;
import io.sealift.protocol.api.VersionApi.NameChoice;
import io.sealift.protocol.api.VersionApi.NamesJson;
import io.sealift.protocol.api.VersionApi.PlannedCopy;
import io.sealift.protocol.api.VersionApi.ReplicationPlan;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.api.VersionApi.VersionChange;
import io.sealift.protocol.api.VersionApi.VersionDeletion;
import io.sealift.protocol.api.VersionApi.VersionSignature;
import io.sealift.protocol.api.VersionApi.VersionsDeleted;
import io.sealift.protocol.api.VersionJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The REST endpoints {@code /v1/names}, {@code /v1/versions} and {@code /v1/lookup}. Image names
 * are passed in the query or the body, because paths allow only a limited character set.
 */
public record ImageNamesResource(ImageNameReader nameReader) {

  public void addTo(Routes routes) {
    routes
        .get(VersionApi.LIST_NAMES, this::listNames, ImageNameQuery.class)
        .change(VersionApi.REPLICATE_NAME, this::replicateName)
        .change(VersionApi.STOP_REPLICATION, this::stopReplication)
        .change(VersionApi.ROLLBACK_VERSION, changeVersion(VersionAction.ROLLBACK))
        .change(VersionApi.WITHDRAW_VERSION, changeVersion(VersionAction.WITHDRAW))
        .change(VersionApi.RELEASE_VERSION, changeVersion(VersionAction.RELEASE))
        .change(VersionApi.PIN_VERSION, changeVersion(VersionAction.PIN))
        .change(VersionApi.UNPIN_VERSION, changeVersion(VersionAction.UNPIN))
        .change(VersionApi.SIGN_VERSION, this::signVersion)
        .change(VersionApi.DELETE_VERSIONS, this::deleteVersions)
        .get(VersionApi.LOOK_UP_IMAGE, this::lookUpImage, ImageLookup.class);
  }

  /** Returns each name with its rule, its versions, and their states in all regions. */
  private Response listNames(RestCall call) {
    ImageNameQuery query = call.query(ImageNameQuery.class);
    call.requireListAccess(query.allAccounts());
    PageRequest.Slice<NameJson> page =
        nameReader.names(call::read, call.account(), call.identity().scope(), query, call.now());
    List<NameJson> visibleNames =
        page.items().stream()
            .map(name ->
                name.mapRemedies(remedy ->
                    AccessKeyRestrictions.remedyFor(call.identity(), name.owner(), remedy)))
            .toList();
    return Response.ok(new NamesJson(visibleNames, page.total()));
  }

  /** Sets or changes the replication rule of a name. */
  private CompletionStage<Response> replicateName(RestCall call) {
    RuleChange body = call.body(RuleChange.class);

    auditVersions(call, body.name(), ImageNamesResource::newestVersion);
    Command command = new ImageVersionCommand.Replicate(body);
    if (body.dryRun()) {
      return call.dryRun(command)
          .thenApply(consequences -> {
            ReplicationPlan plan =
                call.read(state ->
                    plan(
                        call,
                        state,
                        new ReplicationRuleValidator(state, nameReader.policy(), call.account())
                            .check(body),
                        List.of()));
            return Response.ok(plan);
          });
    }
    List<Version> before =
        call.read(state ->
            ImageReference.find(state, call.account(), body.name()).stream()
                .flatMap(reference -> reference.versions().newestFirst())
                .toList());
    return call.send(
        command,
        name -> {
          ReplicationPlan plan =
              call.read(state ->
                  plan(
                      call,
                      state,
                      ImageNameRecord.of(state, new ImageNameId(call.account(), name)),
                      before));
          return Response.ok(plan);
        });
  }

  /**
   * Lists the copies, releases and deletions that a replication rule causes.
   *
   * @param before the versions as they were before the rule was saved; saving it may already have
   *     released or deleted some of them
   */
  private ReplicationPlan plan(
      RestCall call, ClusterState state, ImageNameRecord nameRecord, List<Version> before) {
    ImageVersions versions = new ImageVersions(state, nameRecord.id());
    List<String> held = call.change().consequences().subjects(Consequence.Kind.RELEASE_HELD);
    List<PlannedCopy> copies = new ArrayList<>();
    List<Integer> releases = new ArrayList<>();
    List<Integer> deletions = new ArrayList<>();
    List<PlannedCopy> regionDeletions = new ArrayList<>();
    nameRecord
        .rule()
        .ifPresent(rule -> {
          List<Version> releasable =
              new ReleasableVersions(versions, rule)
                  .dueForRelease(call.now()).stream()
                      .filter(version -> !held.contains(version.id().toString()))
                      .toList();
          releasable.forEach(version -> releases.add(version.number()));
          RetainedVersions retained =
              RetainedVersions.of(
                  versions,
                  rule,
                  version -> versions.isReleased(version) || releasable.contains(version));
          for (VersionId version : retained.wanted()) {
            retained.regions(version).stream()
                .filter(region ->
                    versions
                        .in(version, region)
                        .filter(image -> image.isFinished() && !ImageVersions.isFailedOrLost(image))
                        .isEmpty())
                .filter(region -> !ReplicationRetryPolicy.awaitsManualRetry(state, version, region))
                .forEach(region -> copies.add(new PlannedCopy(version.number(), region)));
          }
          for (VersionId version : versions.newestFirst().map(Version::id).toList()) {
            if (retained.isExpired(version)) {
              deletions.add(version.number());
            } else {
              versions
                  .images(version)
                  .filter(retained::isExpired)
                  .forEach(image ->
                      regionDeletions.add(new PlannedCopy(version.number(), image.region())));
            }
          }
        });
    for (Version previous : before) {
      Optional<Version> current = versions.find(previous.number());
      if (current.isEmpty()) {
        deletions.add(previous.number());
      } else if (!previous.has(Version.Status.RELEASED) && versions.isReleased(current.get())) {
        releases.add(previous.number());
      }
    }
    return new ReplicationPlan(
        withoutReleaseTimes(
            nameReader.json(versions, nameRecord.rule(), Integer.MAX_VALUE, call.now()), held),
        copies,
        releases,
        deletions,
        regionDeletions);
  }

  /** A dry run reads a state in which the versions that the request holds are not yet marked. */
  private static NameJson withoutReleaseTimes(NameJson name, List<String> held) {
    return name.withVersions(
        name.versions().stream()
            .map(version ->
                held.contains(name.name() + ":" + version.version())
                    ? version.withApproval(
                        version
                            .approval()
                            .map(wait ->
                                new VersionJson.Approval(
                                    wait.since(),
                                    wait.pilots(),
                                    Optional.empty(),
                                    wait.obstacles())))
                    : version)
            .toList());
  }

  /** Removes the replication rule of a name. All images are kept, and no version is released. */
  private CompletionStage<Response> stopReplication(RestCall call) {
    String name = call.body(NameChoice.class).name();
    auditVersions(call, name, ImageNamesResource::newestVersion);
    return call.send(
        new ImageVersionCommand.StopReplication(name),
        stopped -> Response.ok(named(call, stopped)));
  }

  private RouteHandler changeVersion(VersionAction action) {
    return call -> {
      VersionChange body = call.body(VersionChange.class);
      if (body.force()) {
        call.audit().addValue("force", "on");
      }
      auditVersions(call, body.image(), ImageNamesResource::named);
      return call.send(
          new ImageVersionCommand.ChangeVersion(body.image(), action, body.force()),
          version -> {
            // Audit the version that the engine chose, because "latest" may have changed since.
            auditVersions(call, version, ImageNamesResource::named);
            return Response.ok(named(call, version.substring(0, version.lastIndexOf(':'))));
          });
    };
  }

  /**
   * Adds a publisher's signature to a version. If a replication rule was waiting for this
   * signature, the version is now copied and released.
   */
  private CompletionStage<Response> signVersion(RestCall call) {
    VersionSignature body = call.body(VersionSignature.class);
    auditVersions(call, body.image(), ImageNamesResource::named);
    var _ = call.read(state -> requireReference(state, call, body.image()));
    return call.send(
        new ImageVersionCommand.SignVersion(body.image(), body.signature()),
        name -> Response.empty());
  }

  private NameJson named(RestCall call, String name) {
    return call.read(state -> {
      ImageVersions versions = new ImageVersions(state, new ImageNameId(call.account(), name));
      return nameReader.json(versions, versions.rule(), Integer.MAX_VALUE, call.now());
    });
  }

  /**
   * Resolves an image reference such as {@code web:7}, and adds the matching versions and images to
   * the audit record.
   */
  static void auditVersions(
      RestCall call, String text, Function<ImageReference, Stream<Version>> versionSelector) {
    Map<Integer, List<String>> images = new HashMap<>();
    call.services()
        .replica()
        .visit(state -> {
          Optional<ImageReference> reference = ImageReference.find(state, call.account(), text);
          for (Version version : reference.stream().flatMap(versionSelector).toList()) {
            images.put(
                version.number(),
                reference
                    .get()
                    .versions()
                    .images(version.id())
                    .map(image -> image.imageId().value())
                    .toList());
          }
        });
    call.audit().setVersions(images);
  }

  /**
   * Returns the newest version of an image name. The audit log, which must not contain names,
   * records that version's image ids instead.
   */
  private static Stream<Version> newestVersion(ImageReference reference) {
    return reference.versions().newestFirst().limit(1);
  }

  private static Stream<Version> named(ImageReference reference) {
    return reference.number().isEmpty()
        ? reference.versions().latest().stream()
        : selectedOrAllVersions(reference);
  }

  /**
   * Returns the version that the reference selects, or all versions if it is only an image name.
   */
  private static Stream<Version> selectedOrAllVersions(ImageReference reference) {
    return reference
        .versions()
        .newestFirst()
        .filter(version -> reference.number().orElse(version.number()) == version.number());
  }

  /**
   * Deletes a version or all versions of a name. If any of their images cannot be deleted, none is.
   */
  private CompletionStage<Response> deleteVersions(RestCall call) {
    VersionDeletion body = call.body(VersionDeletion.class);
    auditVersions(call, body.image(), ImageNamesResource::selectedOrAllVersions);
    return call.send(
        new ImageVersionCommand.DeleteVersions(
            body.image(),
            body.region(),
            body.allVersions(),
            body.keepSnapshots() ? SnapshotRetention.KEEP : SnapshotRetention.DELETE,
            body.force()),
        count -> Response.ok(new VersionsDeleted(Integer.parseInt(count))));
  }

  /** Resolves a reference such as {@code web} or {@code web:7} to an image. */
  private Response lookUpImage(RestCall call) {
    ImageLookup query = call.query(ImageLookup.class);
    String text =
        query.image().orElseThrow(() -> RefusedException.invalid("image", "must be given"));
    Optional<RegionId> region =
        query
            .region()
            .map(requestedRegion ->
                RequestFieldValidator.region(
                    "region", requestedRegion, call.read(ClusterState::regions)));
    CallerIdentity caller = call.identity();
    region.ifPresent(
        requestedRegion -> AccessKeyRestrictions.requireRegion(caller, requestedRegion.value()));
    ImageFound found =
        call.read(state -> resolveImage(call, requireReference(state, call, text), caller, region));
    return Response.ok(found);
  }

  static ImageReference requireReference(ClusterState state, RestCall call, String text) {
    CallerIdentity caller = call.identity();
    return ImageReference.find(state, call.account(), text)
        .filter(reference ->
            caller
                    .scope()
                    .map(scope -> new ImageNameScopeFilter(scope).shows(reference.versions()))
                    .orElse(true)
                && reference.image().map(caller::covers).orElse(true))
        .map(reference -> reference.within(caller::covers))
        .orElseThrow(() -> AccountScopedLookup.noImage(text));
  }

  private ImageFound resolveImage(
      RestCall call, ImageReference reference, CallerIdentity caller, Optional<RegionId> region) {
    Instant now = call.now();
    CatalogReader catalog = nameReader.catalog();
    ImageVersions versions = reference.versions();
    Function<Image, ImageJson> toJson =
        image ->
            catalog.image(versions.state(), versions.viewer(), image.imageId(), now).orElseThrow();
    Image image =
        region
            .map(reference::in)
            .or(() ->
                caller
                    .scope()
                    .map(AccessScope::regions)
                    .filter(regions -> !regions.isEmpty())
                    .map(reference::inAnyOf))
            .orElseGet(() ->
                reference.anywhere(
                    candidate -> catalog.agents().isAlive(candidate, now),
                    candidate -> catalog.agents().links().ofSource(candidate, now)));
    return new ImageFound(
        toJson.apply(image),
        versions.images(image.version()).filter(caller::covers).map(toJson).toList(),
        reference.notice(image));
  }
}
