package io.sealift.coordinator.alibaba.ecs;

import io.sealift.api.ImageStatus;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageIndex;
import io.sealift.coordinator.state.ImageIndex.Relation;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.state.ImageProfile.Traits;
import io.sealift.coordinator.state.ImageStatuses;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Selects images for {@code DescribeImages}. The index already lists images by relation and status.
 * Only the other conditions need a test of each image.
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
  private final List<BiPredicate<ClusterState, Image>> tests = new ArrayList<>();

  /** The name or family that is searched without naming an owner. */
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
    Map<String, String> tags = EcsServices.wantedTags(given);
    if (!tags.isEmpty()) {
      filter.tests.add((state, image) -> EcsServices.hasTags(image.attributes().tags(), tags));
    }
    return filter;
  }

  /**
   * Returns the matching images as the viewer sees them, newest first. The result may be a live
   * view of the index, so it must not leave the read.
   */
  List<Image> images(ClusterState state) {
    if (!ids.isEmpty()) {
      return ids.stream()
          .distinct()
          .flatMap(id -> state.image(id).stream())
          .filter(image -> isSeen(state, image))
          .map(image -> image.seenBy(viewer))
          .filter(image -> passes(state, image))
          .sorted(ImageIndex.NEWEST_FIRST)
          .toList();
    }
    List<Image> seen = state.images().seenBy(viewer, region, searched(state), statuses);
    return tests.isEmpty() ? seen : seen.stream().filter(image -> passes(state, image)).toList();
  }

  /** Anybody can share an image, so it must not answer a search for a name of the viewer. */
  private Set<Relation> searched(ClusterState state) {
    return bareName
            .filter(
                part ->
                    state.families().of(viewer).stream().anyMatch(own -> own.name().contains(part)))
            .isPresent()
        ? Set.of(Relation.OWN)
        : relations;
  }

  private boolean isSeen(ClusterState state, Image image) {
    return image.region().equals(region)
        && statuses.contains(ImageStatuses.listed(state, image))
        && state.images().relation(viewer, image).filter(relations::contains).isPresent();
  }

  private boolean passes(ClusterState state, Image image) {
    return tests.stream().allMatch(test -> test.test(state, image));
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
    ownerId.ifPresent(
        number ->
            tests.add(
                (state, image) ->
                    Long.toString(AccountNumber.of(image.account())).equals(number)
                        || image.account().value().equals(number)));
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
      statuses.removeIf(status -> !wanted.contains(ImageFields.status(status)));
    }
    usable.ifPresent(
        value -> statuses.removeIf(status -> ImageFields.USABLE.contains(status) != value));
  }

  private void names(RpcParameters given) {
    given
        .text("ImageName")
        .ifPresent(part -> tests.add((state, image) -> image.attributes().name().contains(part)));
    given
        .text("SnapshotId")
        .ifPresent(
            id ->
                tests.add(
                    (state, image) ->
                        image.snapshots().stream().anyMatch(own -> own.value().equals(id))));
    given
        .text("ResourceGroupId")
        .ifPresent(
            group ->
                tests.add(
                    (state, image) ->
                        image.attributes().resourceGroup().equals(Optional.of(group))));
  }

  private void traits(RpcParameters given) {
    given
        .text("ImageFamily")
        .ifPresent(
            family -> tests.add((state, image) -> image.version().family().name().equals(family)));
    given
        .oneOf("OSType", SnapshotFilter.notFound("InvalidOSType"), "windows", "linux")
        .ifPresent(type -> trait(traits -> traits.osType().orElse("linux").equals(type)));
    given
        .oneOf(
            "Architecture",
            SnapshotFilter.notFound("InvalidArchitecture"),
            Traits.ARCHITECTURES.toArray(String[]::new))
        .ifPresent(
            wanted -> trait(traits -> traits.architecture().orElse("x86_64").equals(wanted)));
    given
        .oneOf("Usage", SnapshotFilter.notFound("InvalidUsage"), "instance", "none")
        .ifPresent(usage -> tests.add((state, image) -> usage.equals("none")));
    given.flag("IsSupportIoOptimized").ifPresent(wanted -> tests.add((state, image) -> wanted));
    given.flag("IsSupportCloudinit").ifPresent(wanted -> tests.add((state, image) -> !wanted));
  }

  private void trait(Predicate<Traits> test) {
    tests.add((state, image) -> test.test(ImageProfile.of(state, image.imageId()).traits()));
  }

  private void times(RpcParameters given) {
    for (RpcParameters filter : given.objects("Filter")) {
      String value = filter.text("Value").orElse("");
      switch (filter.text("Key").orElse("")) {
        case "CreationStartTime" -> {
          Instant from = SnapshotFilter.time(value);
          tests.add((state, image) -> !image.createdAt().isBefore(from));
        }
        case "CreationEndTime" -> {
          Instant to = SnapshotFilter.time(value);
          tests.add((state, image) -> !image.createdAt().isAfter(to));
        }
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
            throw SnapshotFilter.notFound("InvalidFilterValue");
          }
          // This service has no instances, so it supports no changes of running instances.
          tests.add((state, image) -> value.equals("unsupported"));
        }
        default ->
            throw new RpcException(
                404, "InvalidFilterKey.NotFound", "The specified filter key is not found.");
      }
    }
  }
}
