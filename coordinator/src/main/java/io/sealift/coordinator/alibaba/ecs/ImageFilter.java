package io.sealift.coordinator.alibaba.ecs;

import static io.sealift.coordinator.alibaba.ecs.SearchConditions.notFound;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Selects images for {@code DescribeImages}. {@link ImageIndex} filters by ownership (own or
 * shared) and status. All other conditions are tested on each image.
 */
final class ImageFilter {
  private static final Set<String> OWNER_ALIASES =
      Set.of("system", "self", "others", "marketplace");
  private static final Set<String> STATUSES =
      Set.of(
          "Creating", "Waiting", "Available", "UnAvailable", "CreateFailed", "Deprecated", "ALL");

  private final AccountId viewer;
  private final RegionId region;
  private final List<String> ids;
  private final Set<Relation> relations = EnumSet.allOf(Relation.class);
  private final Set<ImageStatus> statuses = EnumSet.allOf(ImageStatus.class);
  private final SearchConditions<Image> conditions = new SearchConditions<>();

  /**
   * The image name that the request searches for ({@code ImageFamily} or {@code ImageName}), unless
   * {@code ImageOwnerAlias} says whose images to search. See {@link #relationsToSearch}.
   */
  private Optional<String> bareName = Optional.empty();

  private ImageFilter(AccountId viewer, RegionId region, List<String> ids) {
    this.viewer = viewer;
    this.region = region;
    this.ids = List.copyOf(ids);
  }

  static ImageFilter of(RpcParameters parameters, RegionId region, AccountId viewer) {
    ImageFilter filter = new ImageFilter(viewer, region, parameters.commaList("ImageId"));
    filter.parseOwnerFilters(parameters);
    filter.parseStatusFilter(parameters);
    filter.parseNameFilters(parameters);
    filter.parseTraitFilters(parameters);
    filter.parseFilterParameters(parameters);
    filter.conditions.addTags(parameters, (state, image) -> image.attributes().tags());
    return filter;
  }

  /**
   * Returns the matching images as the viewer sees them, newest first. The result may be a live
   * view of the index, so it must not be used outside the cluster state's read lock.
   */
  List<Image> images(ClusterState state) {
    List<Image> candidates =
        ids.isEmpty()
            ? state.images().seenBy(viewer, region, relationsToSearch(state), statuses)
            : ids.stream()
                .distinct()
                .flatMap(id -> state.image(id).stream())
                .filter(image -> isVisible(state, image))
                .map(image -> image.seenBy(viewer))
                .sorted(ImageIndex.NEWEST_FIRST)
                .toList();
    return conditions.select(state, candidates);
  }

  /**
   * Chooses whether to search the caller's own images, shared images or both. If one of the
   * caller's images matches the searched name, shared images are excluded. Otherwise an attacker
   * could get an image into the result by sharing it under that name.
   */
  private Set<Relation> relationsToSearch(ClusterState state) {
    return bareName
            .filter(namePart ->
                state.names().of(viewer).stream()
                    .anyMatch(nameId -> nameId.name().contains(namePart)))
            .isPresent()
        ? Set.of(Relation.OWN)
        : relations;
  }

  private boolean isVisible(ClusterState state, Image image) {
    return image.region().equals(region)
        && statuses.contains(ImageStatusResolver.ecsStatus(state, image))
        && state.images().relation(viewer, image).filter(relations::contains).isPresent();
  }

  private void parseOwnerFilters(RpcParameters parameters) {
    Optional<String> alias = parameters.text("ImageOwnerAlias");
    if (alias.isPresent() && !OWNER_ALIASES.contains(alias.get())) {
      throw new RpcException(
          400,
          "InvalidImageOwnerAlias.ValueNotSupported",
          "The specified ImageOwnerAlias is not supported.");
    }
    boolean asksForPublic = parameters.flag("IsPublic").orElse(false);
    if (asksForPublic && !alias.equals(Optional.of("others"))) {
      throw new RpcException(
          400,
          "InvalidImageOwnerAlias.PublicImageUnsupported",
          "Public images are asked for with ImageOwnerAlias others.");
    }
    Optional<String> ownerId = parameters.text("ImageOwnerId");
    if (ownerId.isPresent() && !alias.equals(Optional.of("others"))) {
      throw new RpcException(
          400,
          "InvalidOperation.ImageOwnerIdUnsupported",
          "ImageOwnerId is asked for with ImageOwnerAlias others.");
    }
    if (alias.isPresent()) {
      relations.clear();
      if (alias.get().equals("self")) {
        relations.add(Relation.OWN);
      } else if (alias.get().equals("others") && !asksForPublic) {
        relations.add(Relation.SHARED);
      }
    } else {
      bareName = parameters.text("ImageFamily").or(() -> parameters.text("ImageName"));
    }
    conditions.add(
        ownerId,
        (state, image, requestedOwner) ->
            Long.toString(ImageResponseMapper.accountNumber(image.account())).equals(requestedOwner)
                || image.account().value().equals(requestedOwner));
  }

  private void parseStatusFilter(RpcParameters parameters) {
    Optional<Boolean> usable = parameters.flag("Usable");
    List<String> requestedStatuses = new ArrayList<>(parameters.commaList("Status"));
    if (!STATUSES.containsAll(requestedStatuses)
        || (requestedStatuses.contains("ALL") && requestedStatuses.size() > 1)) {
      throw new RpcException(400, "InvalidParamter", "The specified Status is not valid.");
    }
    if (requestedStatuses.isEmpty() && usable.isEmpty()) {
      requestedStatuses.add("Available");
    }
    if (!requestedStatuses.isEmpty() && !requestedStatuses.contains("ALL")) {
      statuses.removeIf(status -> !requestedStatuses.contains(ImageResponseMapper.status(status)));
    }
    usable.ifPresent(value ->
        statuses.removeIf(status -> ImageResponseMapper.USABLE_STATUSES.contains(status) != value));
  }

  private void parseNameFilters(RpcParameters parameters) {
    conditions.add(
        parameters.text("ImageName"),
        (state, image, namePart) -> image.attributes().name().contains(namePart));
    conditions.add(
        parameters.text("SnapshotId"),
        (state, image, id) ->
            image.snapshots().stream().anyMatch(snapshotId -> snapshotId.value().equals(id)));
    conditions.add(
        parameters.text("ResourceGroupId"),
        (state, image, id) -> image.attributes().resourceGroup().equals(Optional.of(id)));
  }

  private void parseTraitFilters(RpcParameters parameters) {
    conditions.add(
        parameters.text("ImageFamily"),
        (state, image, family) -> image.version().nameId().name().equals(family));
    conditions.add(
        parameters.oneOf("OSType", notFound("InvalidOSType"), "windows", "linux"),
        (state, image, type) -> traitsOf(state, image).osType().orElse("linux").equals(type));
    String[] architectures = Traits.ARCHITECTURES.toArray(String[]::new);
    conditions.add(
        parameters.oneOf("Architecture", notFound("InvalidArchitecture"), architectures),
        (state, image, architecture) ->
            traitsOf(state, image).architecture().orElse("x86_64").equals(architecture));
    Optional<String> usage =
        parameters.oneOf("Usage", notFound("InvalidUsage"), "instance", "none");
    conditions.matchNothingIf(usage.equals(Optional.of("instance")));
    conditions.matchNothingIf(!parameters.flag("IsSupportIoOptimized").orElse(true));
    conditions.matchNothingIf(parameters.flag("IsSupportCloudinit").orElse(false));
  }

  private static Traits traitsOf(ClusterState state, Image image) {
    return ExtendedImageAttributes.of(state, image.imageId()).traits();
  }

  private void parseFilterParameters(RpcParameters parameters) {
    for (RpcParameters filter : parameters.objects("Filter")) {
      if (conditions.addTimeFilter(filter, Image::createdAt)) {
        continue;
      }
      String value = filter.text("Value").orElse("");
      switch (filter.text("Key").orElse("")) {
        case "NetworkType" -> {
          if (!value.equals("vpc") && !value.equals("classic")) {
            throw new RpcException(
                400, "InvalidFilterValue.NetworkType", "The specified filter value is invalid.");
          }
        }
        case "CpuOnlineUpgrade",
            "CpuOnlineDowngrade",
            "MemoryOnlineUpgrade",
            "MemoryOnlineDowngrade" -> {
          if (!value.equals("supported") && !value.equals("unsupported")) {
            throw notFound("InvalidFilterValue");
          }
          // No image supports changing CPUs or memory online, because Sealift runs no VM instances.
          conditions.matchNothingIf(value.equals("supported"));
        }
        default ->
            throw new RpcException(
                404, "InvalidFilterKey.NotFound", "The specified filter key is not found.");
      }
    }
  }
}
