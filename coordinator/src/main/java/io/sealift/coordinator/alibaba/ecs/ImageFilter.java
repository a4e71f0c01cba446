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
  private static final Set<String> OWNERS = Set.of("system", "self", "others", "marketplace");
  private static final Set<String> STATUSES =
      Set.of(
          "Creating", "Waiting", "Available", "UnAvailable", "CreateFailed", "Deprecated", "ALL");

  private final AccountId viewer;
  private final RegionId region;
  private final List<String> ids;
  private final Set<Relation> relations = EnumSet.allOf(Relation.class);
  private final Set<ImageStatus> statuses = EnumSet.allOf(ImageStatus.class);
  private final SearchConditions<Image> tests = new SearchConditions<>();

  /**
   * The image name that the request searches for ({@code ImageFamily} or {@code ImageName}), unless
   * {@code ImageOwnerAlias} says whose images to search. See {@link #searched}.
   */
  private Optional<String> bareName = Optional.empty();

  private ImageFilter(AccountId viewer, RegionId region, List<String> ids) {
    this.viewer = viewer;
    this.region = region;
    this.ids = List.copyOf(ids);
  }

  static ImageFilter of(RpcParameters given, RegionId region, AccountId viewer) {
    ImageFilter filter = new ImageFilter(viewer, region, given.commaList("ImageId"));
    filter.owners(given);
    filter.status(given);
    filter.names(given);
    filter.traits(given);
    filter.times(given);
    filter.tests.addTags(given, (state, image) -> image.attributes().tags());
    return filter;
  }

  /**
   * Returns the matching images as the viewer sees them, newest first. The result may be a live
   * view of the index, so it must not be used outside the cluster state's read lock.
   */
  List<Image> images(ClusterState state) {
    List<Image> candidates =
        ids.isEmpty()
            ? state.images().seenBy(viewer, region, searched(state), statuses)
            : ids.stream()
                .distinct()
                .flatMap(id -> state.image(id).stream())
                .filter(image -> isSeen(state, image))
                .map(image -> image.seenBy(viewer))
                .sorted(ImageIndex.NEWEST_FIRST)
                .toList();
    return tests.select(state, candidates);
  }

  /**
   * Chooses whether to search the caller's own images, shared images or both. If one of the
   * caller's images matches the searched name, shared images are excluded. Otherwise an attacker
   * could get an image into the result by sharing it under that name.
   */
  private Set<Relation> searched(ClusterState state) {
    return bareName
            .filter(
                part ->
                    state.names().of(viewer).stream().anyMatch(own -> own.name().contains(part)))
            .isPresent()
        ? Set.of(Relation.OWN)
        : relations;
  }

  private boolean isSeen(ClusterState state, Image image) {
    return image.region().equals(region)
        && statuses.contains(ImageStatusResolver.listed(state, image))
        && state.images().relation(viewer, image).filter(relations::contains).isPresent();
  }

  private void owners(RpcParameters given) {
    Optional<String> alias = given.text("ImageOwnerAlias");
    if (alias.isPresent() && !OWNERS.contains(alias.get())) {
      throw new RpcException(
          400,
          "InvalidImageOwnerAlias.ValueNotSupported",
          "The specified ImageOwnerAlias is not supported.");
    }
    boolean asksForPublic = given.flag("IsPublic").orElse(false);
    if (asksForPublic && !alias.equals(Optional.of("others"))) {
      throw new RpcException(
          400,
          "InvalidImageOwnerAlias.PublicImageUnsupported",
          "Public images are asked for with ImageOwnerAlias others.");
    }
    Optional<String> ownerId = given.text("ImageOwnerId");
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
      bareName = given.text("ImageFamily").or(() -> given.text("ImageName"));
    }
    tests.add(
        ownerId,
        (state, image, number) ->
            Long.toString(ImageResponseMapper.accountNumber(image.account())).equals(number)
                || image.account().value().equals(number));
  }

  private void status(RpcParameters given) {
    Optional<Boolean> usable = given.flag("Usable");
    List<String> wanted = new ArrayList<>(given.commaList("Status"));
    if (!STATUSES.containsAll(wanted) || (wanted.contains("ALL") && wanted.size() > 1)) {
      throw new RpcException(400, "InvalidParamter", "The specified Status is not valid.");
    }
    if (wanted.isEmpty() && usable.isEmpty()) {
      wanted.add("Available");
    }
    if (!wanted.isEmpty() && !wanted.contains("ALL")) {
      statuses.removeIf(status -> !wanted.contains(ImageResponseMapper.status(status)));
    }
    usable.ifPresent(
        value -> statuses.removeIf(status -> ImageResponseMapper.USABLE.contains(status) != value));
  }

  private void names(RpcParameters given) {
    tests.add(
        given.text("ImageName"), (state, image, part) -> image.attributes().name().contains(part));
    tests.add(
        given.text("SnapshotId"),
        (state, image, id) -> image.snapshots().stream().anyMatch(own -> own.value().equals(id)));
    tests.add(
        given.text("ResourceGroupId"),
        (state, image, id) -> image.attributes().resourceGroup().equals(Optional.of(id)));
  }

  private void traits(RpcParameters given) {
    tests.add(
        given.text("ImageFamily"),
        (state, image, family) -> image.version().nameId().name().equals(family));
    tests.add(
        given.oneOf("OSType", notFound("InvalidOSType"), "windows", "linux"),
        (state, image, type) -> traitsOf(state, image).osType().orElse("linux").equals(type));
    String[] architectures = Traits.ARCHITECTURES.toArray(String[]::new);
    tests.add(
        given.oneOf("Architecture", notFound("InvalidArchitecture"), architectures),
        (state, image, word) ->
            traitsOf(state, image).architecture().orElse("x86_64").equals(word));
    Optional<String> usage = given.oneOf("Usage", notFound("InvalidUsage"), "instance", "none");
    tests.noneIf(usage.equals(Optional.of("instance")));
    tests.noneIf(!given.flag("IsSupportIoOptimized").orElse(true));
    tests.noneIf(given.flag("IsSupportCloudinit").orElse(false));
  }

  private static Traits traitsOf(ClusterState state, Image image) {
    return ExtendedImageAttributes.of(state, image.imageId()).traits();
  }

  private void times(RpcParameters given) {
    for (RpcParameters filter : given.objects("Filter")) {
      if (tests.addTime(filter, Image::createdAt)) {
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
          tests.noneIf(value.equals("supported"));
        }
        default ->
            throw new RpcException(
                404, "InvalidFilterKey.NotFound", "The specified filter key is not found.");
      }
    }
  }
}
