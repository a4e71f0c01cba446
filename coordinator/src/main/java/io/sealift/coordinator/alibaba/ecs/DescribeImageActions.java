package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.PageToken;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import java.util.List;

/** Implements the ECS actions {@code DescribeImages} and {@code DescribeImageFromFamily}. */
record DescribeImageActions(EcsActionContext context) {
  void addTo(RpcActionRegistrar actions) {
    actions
        .read("DescribeImages", this::describe)
        .required("RegionId")
        .honoured(
            "Status",
            "ImageId",
            "ImageName",
            "ImageFamily",
            "SnapshotId",
            "IsSupportIoOptimized",
            "IsSupportCloudinit",
            "ImageOwnerAlias",
            "ImageOwnerId",
            "IsPublic",
            "OSType",
            "Architecture",
            "Usage",
            "Filter.N.Key",
            "Filter.N.Value",
            "ResourceGroupId",
            "PageNumber",
            "PageSize",
            "MaxResults",
            "NextToken",
            "DryRun",
            "Usable")
        .tagged()
        .ignored(
            "ActionType", "every image can create and replace instances", "CreateEcs", "ChangeOS")
        .ignoredFlag("ShowExpired", "no image expires")
        .refused(
            "InstanceType",
            400,
            "InvalidInstanceType.ValueNotSupported",
            "The specified InstanceType is not supported.");
    actions.read("DescribeImageFromFamily", this::fromFamily).required("RegionId", "ImageFamily");
  }

  private ResponseFields describe(RpcCall call) {
    RegionId region = context.region(call.parameters());
    ImageFilter filter = ImageFilter.of(call.parameters(), region, call.account());
    if (call.isDryRun()) {
      throw RpcException.dryRunPassed(new ResponseFields());
    }
    return context.read(state -> page(state, call, region, filter));
  }

  private ResponseFields page(
      ClusterState state, RpcCall call, RegionId region, ImageFilter filter) {
    List<Image> matching = filter.images(state);
    List<Image> inScope =
        call.identity()
            .scope()
            .map(scope -> scope.select(call.account(), matching))
            .orElse(matching);
    String scope = EcsActionContext.pagingScope("images", call.account(), region);
    Paging.Page<Image> page =
        Paging.byTokenOrNumber(call.parameters(), scope, inScope, DescribeImageActions::pageToken);
    page.head().put("RegionId", region.value());
    return page.list("Images", "Image", mapper(state, call)::of);
  }

  private static PageToken pageToken(Image image) {
    return new PageToken(image.createdAt(), image.imageId().value());
  }

  private ImageResponseMapper mapper(ClusterState state, RpcCall call) {
    return new ImageResponseMapper(state, context.progress(), call.account(), call.now());
  }

  private ResponseFields fromFamily(RpcCall call) {
    RegionId region = context.region(call.parameters());
    String name = call.required("ImageFamily");
    return name.contains("/")
        ? new ResponseFields()
        : context.read(state -> latest(state, call, region, name));
  }

  private ResponseFields latest(ClusterState state, RpcCall call, RegionId region, String name) {
    return new ImageVersions(state, new ImageNameId(call.account(), name))
        .latestIn(region)
        .filter(call.identity()::covers)
        .filter(image -> ImageStatusResolver.of(state, image) == ImageStatus.AVAILABLE)
        .map(image -> mapper(state, call).of(image).put("ImageFamily", name))
        .map(image -> new ResponseFields().put("Image", image))
        .orElseGet(ResponseFields::new);
  }
}
