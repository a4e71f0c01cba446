package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.Fields;
import io.sealift.coordinator.alibaba.rpc.ProductActions;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.rules.CopyRules;
import io.sealift.protocol.CopyRequest;
import io.sealift.protocol.CopyTargetRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** {@code CopyImage} and {@code CancelCopyImage}. */
record CopyImageActions(EcsServices services) {
  void addTo(ProductActions actions) {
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
    actions.change("CancelCopyImage", this::cancel).required("RegionId", "ImageId");
  }

  private CompletionStage<Fields> copy(RpcCall call) {
    RpcParameters given = call.parameters();
    CopyTargetRequest target =
        new CopyTargetRequest(
            given.required("DestinationRegionId"),
            given.flag("Encrypted"),
            given.text("KMSKeyId"),
            given.text("DestinationImageName"),
            given.text("DestinationDescription"),
            given.text("ResourceGroupId"),
            Optional.of(EcsServices.tags(given)),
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
          state ->
              new CopyRules(state, services.policy(), 1, call.account()).check(request, options));
    }
    return call.send(
        new SubmitCopy(request, options),
        job -> new Fields().put("ImageId", services.target(job).imageId().orElseThrow().value()));
  }

  private CompletionStage<Fields> cancel(RpcCall call) {
    return call.send(new CancelCopy(call.required("RegionId"), call.required("ImageId")));
  }
}
