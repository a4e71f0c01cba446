package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.ImageChange;
import io.sealift.coordinator.command.CatalogCommand.ModifyImage;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.state.Share;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Copies, deletes, changes and shares images, and cancels copies. */
record ImageActions(EcsActionContext context) {
  void addTo(RpcActionRegistrar actions) {
    actions
        .change("CopyImage", this::copy)
        .forbiddenAs("Forbbiden", "User not authorized to operate on the specified resource.")
        .required("RegionId", "ImageId", "DestinationRegionId")
        .honoured(
            "DestinationImageName",
            "DestinationDescription",
            "Encrypted",
            "KMSKeyId",
            "ResourceGroupId",
            "DryRun",
            "ClientToken")
        .tagged()
        .added("BaseImageId", "Transfer")
        .refused(
            "EncryptAlgorithm",
            400,
            "InvalidEncryptAlgorithm",
            "The specified parameter EncryptAlgorithm is not valid.");
    actions.change("CancelCopyImage", this::cancelCopy).required("RegionId", "ImageId");
    actions
        .change("DeleteImage", this::delete)
        .required("RegionId", "ImageId")
        .honoured("DryRun", "Force");
    actions
        .change("ModifyImageAttribute", this::modify)
        .required("RegionId", "ImageId")
        .honoured(
            "ImageName",
            "Description",
            "ImageFamily",
            "Status",
            "BootMode",
            "LicenseType",
            "Features.NvmeSupport",
            "Features.ImdsSupport",
            "DryRun");
    actions
        .change("ModifyImageSharePermission", this::share)
        .required("RegionId", "ImageId")
        .honoured("AddAccount.N", "RemoveAccount.N", "IsPublic", "DryRun")
        .refused(
            "LaunchPermission",
            400,
            "ForbiddenParameter.LaunchPermission",
            "The specified parameter LaunchPermission is forbidden.");
    actions
        .read("DescribeImageSharePermission", this::shares)
        .required("RegionId", "ImageId")
        .honoured("PageNumber", "PageSize", "DryRun");
  }

  private CompletionStage<ResponseFields> delete(RpcCall call) {
    Optional<String> region = Optional.of(context.region(call.parameters()).value());
    DeleteImage command =
        new DeleteImage(
            region,
            call.required("ImageId"),
            SnapshotRetention.KEEP,
            call.parameters().flag("Force").orElse(false));

    return call.send(command);
  }

  private CompletionStage<ResponseFields> modify(RpcCall call) {
    RpcParameters parameters = call.parameters();
    ImageChange change =
        new ImageChange(
            context.region(parameters).value(),
            parameters.required("ImageId"),
            parameters.text("ImageName"),
            parameters.text("Description"),
            parameters.text("Status"),
            parameters.text("ImageFamily"),
            parameters.text("BootMode"),
            parameters.text("LicenseType"),
            parameters.text("Features.NvmeSupport"),
            parameters.text("Features.ImdsSupport"));

    return call.send(new ModifyImage(change));
  }

  private CompletionStage<ResponseFields> share(RpcCall call) {
    RpcParameters parameters = call.parameters();
    if (parameters.flag("IsPublic").orElse(false)) {
      throw new RpcException(
          403,
          "CurrentRegion.NotSupportPublicImage",
          "The current region does not support community images.");
    }
    ShareImage command =
        new ShareImage(
            context.region(parameters).value(),
            parameters.required("ImageId"),
            parameters.list("AddAccount"),
            parameters.list("RemoveAccount"));

    return call.send(command);
  }

  private ResponseFields shares(RpcCall call) {
    RegionId region = context.region(call.parameters());
    String id = call.required("ImageId");
    if (call.isDryRun()) {
      throw RpcException.dryRunPassed(new ResponseFields());
    }
    List<Share> shares =
        context
            .read(state ->
                state
                    .image(id)
                    .filter(image -> image.account().equals(call.account()))
                    .filter(image -> image.region().equals(region))
                    .map(image -> state.shares().of(image)))
            .orElseThrow(() ->
                new RpcException(
                    404, "InvalidImageId.NotFound", "The specified ImageId does not exist."));
    Paging.Page<Share> page = Paging.byNumber(call.parameters(), shares);
    page.head().put("RegionId", region.value()).put("ImageId", id);
    return page.list("Accounts", "Account", ImageActions::shareFields)
        .list("ShareGroups", "ShareGroup", Stream.of());
  }

  private static ResponseFields shareFields(Share share) {
    return new ResponseFields()
        .put("AliyunId", share.account().value())
        .put("SharedTime", share.since());
  }

  private CompletionStage<ResponseFields> copy(RpcCall call) {
    RpcParameters parameters = call.parameters();
    CopyTargetRequest target =
        new CopyTargetRequest(
            parameters.required("DestinationRegionId"),
            parameters.flag("Encrypted"),
            parameters.text("KMSKeyId"),
            parameters.text("DestinationImageName"),
            parameters.text("DestinationDescription"),
            parameters.text("ResourceGroupId"),
            Optional.of(EcsActionContext.tags(parameters)),
            Optional.empty(),
            parameters.text("BaseImageId"));
    CopyRequest request =
        CopyRequest.of(
                context.clientToken(parameters), parameters.required("RegionId"), List.of(target))
            .imageId(parameters.text("ImageId"))
            .transfer(parameters.text("Transfer"))
            .build();
    Set<CopyOption> options = CopyOption.ECS;

    return call.send(
        new SubmitCopy(request, options),
        job ->
            new ResponseFields()
                .put("ImageId", context.firstTarget(job).imageId().orElseThrow().value()));
  }

  private CompletionStage<ResponseFields> cancelCopy(RpcCall call) {
    return call.send(new CancelCopy(call.required("RegionId"), call.required("ImageId")));
  }
}
