package io.sealift.coordinator.alibaba.ecs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.api.ImageStatus;
import io.sealift.coordinator.alibaba.rpc.ActionSpec;
import io.sealift.coordinator.alibaba.rpc.ActionSpec.Access;
import io.sealift.coordinator.alibaba.rpc.Fields;
import io.sealift.coordinator.alibaba.rpc.PageToken;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.Product;
import io.sealift.coordinator.alibaba.rpc.RpcActions;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.FamilyVersions;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatuses;
import io.sealift.copy.RegionId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code DescribeImages} and {@code DescribeImageFromFamily}. */
record DescribeImageActions(EcsServices services) {
  void addTo(RpcActions actions) {
    actions.add(
        ActionSpec.of(Product.ECS, "DescribeImages", Access.LOOK)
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
                "ActionType",
                "every image can create and replace instances",
                "CreateEcs",
                "ChangeOS")
            .ignoredFlag("ShowExpired", "no image expires")
            .refused(
                "InstanceType",
                400,
                "InvalidInstanceType.ValueNotSupported",
                "The specified InstanceType is not supported."),
        this::describe);
    actions.add(
        ActionSpec.of(Product.ECS, "DescribeImageFromFamily", Access.LOOK)
            .required("RegionId", "ImageFamily"),
        this::fromFamily);
  }

  private CompletionStage<ObjectNode> describe(RpcCall call) {
    RegionId region = services.region(call.parameters());
    ImageFilter filter = ImageFilter.of(call.parameters(), region, call.account());
    if (call.parameters().flag("DryRun").orElse(false)) {
      throw EcsServices.dryRunPassed();
    }
    return completedFuture(services.view().read(state -> page(state, call, region, filter)).node());
  }

  private Fields page(ClusterState state, RpcCall call, RegionId region, ImageFilter filter) {
    List<Image> found = filter.images(state);
    List<Image> all =
        call.identity().scope().map(scope -> scope.select(call.account(), found)).orElse(found);
    ImageFields fields = fields(state, call);
    if (Paging.isByToken(call.parameters())) {
      Paging.Page<Image> page =
          Paging.byToken(
              call.parameters(),
              EcsServices.listOf("images", call.account(), region),
              all,
              image -> new PageToken(image.createdAt(), image.imageId().value()));
      return new Fields()
          .put("TotalCount", all.size())
          .put("NextToken", page.nextToken().orElse(""))
          .put("RegionId", region.value())
          .list("Images", "Image", page.items().stream().map(fields::of));
    }
    Paging.NumberedPage<Image> page = Paging.numbered(call.parameters(), all);
    return page.head()
        .put("RegionId", region.value())
        .list("Images", "Image", page.items().stream().map(fields::of));
  }

  private ImageFields fields(ClusterState state, RpcCall call) {
    return new ImageFields(state, services.progress(), call.account(), call.now());
  }

  private CompletionStage<ObjectNode> fromFamily(RpcCall call) {
    RegionId region = services.region(call.parameters());
    String name = call.required("ImageFamily");
    Fields answer = new Fields();
    if (!name.isEmpty() && !name.contains("/")) {
      services
          .view()
          .read(
              state -> {
                FamilyVersions family =
                    new FamilyVersions(state, new FamilyId(call.account(), name));
                return family
                    .latestIn(region)
                    .filter(call.identity()::covers)
                    .filter(image -> ImageStatuses.of(state, image) == ImageStatus.AVAILABLE)
                    .map(image -> fields(state, call).of(image).put("ImageFamily", name));
              })
          .ifPresent(image -> answer.put("Image", image));
    }
    return completedFuture(answer.node());
  }
}
