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
import io.sealift.coordinator.rules.CopyKeyRestrictions;
import io.sealift.coordinator.rules.CopyRequestValidator;
import io.sealift.coordinator.rules.DeletionValidator;
import io.sealift.coordinator.rules.ImageChangeValidator;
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
record ImageActions(EcsActionContext services) {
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
    Optional<String> region = Optional.of(services.region(call.parameters()).value());
    DeleteImage command =
        new DeleteImage(
            region,
            call.required("ImageId"),
            SnapshotRetention.KEEP,
            call.parameters().flag("Force"));
    if (call.isDryRun()) {
      throw services.dryRun(
          state -> DeletionValidator.requireDeletableImage(state, call.account(), command));
    }
    return call.send(command);
  }

  private CompletionStage<ResponseFields> modify(RpcCall call) {
    RpcParameters given = call.parameters();
    ImageChange change =
        new ImageChange(
            services.region(given).value(),
            given.required("ImageId"),
            given.text("ImageName"),
            given.text("Description"),
            given.text("Status"),
            given.text("ImageFamily"),
            given.text("BootMode"),
            given.text("LicenseType"),
            given.text("Features.NvmeSupport"),
            given.text("Features.ImdsSupport"));
    if (call.isDryRun()) {
      throw services.dryRun(state -> ImageChangeValidator.modify(state, call.account(), change));
    }
    return call.send(new ModifyImage(change));
  }

  private CompletionStage<ResponseFields> share(RpcCall call) {
    RpcParameters given = call.parameters();
    if (given.flag("IsPublic").orElse(false)) {
      throw new RpcException(
          403,
          "CurrentRegion.NotSupportPublicImage",
          "The current region does not support community images.");
    }
    ShareImage command =
        new ShareImage(
            services.region(given).value(),
            given.required("ImageId"),
            given.list("AddAccount"),
            given.list("RemoveAccount"));
    if (call.isDryRun()) {
      throw services.dryRun(
          state ->
              ImageChangeValidator.checkShare(state, services.policy(), call.account(), command));
    }
    return call.send(command);
  }

  private ResponseFields shares(RpcCall call) {
    RegionId region = services.region(call.parameters());
    String id = call.required("ImageId");
    if (call.isDryRun()) {
      throw EcsActionContext.dryRunPassed();
    }
    List<Share> shares =
        services
            .read(
                state ->
                    state
                        .image(id)
                        .filter(image -> image.account().equals(call.account()))
                        .filter(image -> image.region().equals(region))
                        .map(image -> state.shares().of(image)))
            .orElseThrow(
                () ->
                    new RpcException(
                        404, "InvalidImageId.NotFound", "The specified ImageId does not exist."));
    Paging.Page<Share> page = Paging.byNumber(call.parameters(), shares);
    page.head().put("RegionId", region.value()).put("ImageId", id);
    return page.list("Accounts", "Account", ImageActions::fields)
        .list("ShareGroups", "ShareGroup", Stream.of());
  }

  private static ResponseFields fields(Share share) {
    return new ResponseFields()
        .put("AliyunId", share.account().value())
        .put("SharedTime", share.since());
  }

  private CompletionStage<ResponseFields> copy(RpcCall call) {
    RpcParameters given = call.parameters();
    CopyTargetRequest target =
        new CopyTargetRequest(
            given.required("DestinationRegionId"),
            given.flag("Encrypted"),
            given.text("KMSKeyId"),
            given.text("DestinationImageName"),
            given.text("DestinationDescription"),
            given.text("ResourceGroupId"),
            Optional.of(EcsActionContext.tags(given)),
            Optional.empty(),
            given.text("BaseImageId"));
    CopyRequest request =
        CopyRequest.of(services.token(given), given.required("RegionId"), List.of(target))
            .imageId(given.text("ImageId"))
            .transfer(given.text("Transfer"))
            .build();
    Set<CopyOption> options = CopyOption.ECS;
    if (call.isDryRun()) {
      throw services.dryRun(
          state -> {
            CopyKeyRestrictions.requireCommand(
                state, call.identity().accessKeyId(), new SubmitCopy(request, options));
            new CopyRequestValidator(state, services.policy(), 1, call.account())
                .check(request, options);
          });
    }
    return call.send(
        new SubmitCopy(request, options),
        job ->
            new ResponseFields()
                .put("ImageId", services.target(job).imageId().orElseThrow().value()));
  }

  private CompletionStage<ResponseFields> cancelCopy(RpcCall call) {
    return call.send(new CancelCopy(call.required("RegionId"), call.required("ImageId")));
  }
}
