package io.sealift.coordinator.alibaba.ecs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.alibaba.rpc.ActionSpec;
import io.sealift.coordinator.alibaba.rpc.ActionSpec.Access;
import io.sealift.coordinator.alibaba.rpc.Fields;
import io.sealift.coordinator.alibaba.rpc.Product;
import io.sealift.coordinator.alibaba.rpc.RpcActions;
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
  void addTo(RpcActions actions) {
    actions.add(
        ActionSpec.of(Product.ECS, "CopyImage", Access.CHANGE)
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
                "The specified parameter EncryptAlgorithm is not valid."),
        this::copy);
    actions.add(
        ActionSpec.of(Product.ECS, "CancelCopyImage", Access.CHANGE)
            .required("RegionId", "ImageId"),
        this::cancel);
  }

  private CompletionStage<ObjectNode> copy(RpcCall call) {
    RpcParameters given = call.parameters();
    CopyRequest request =
        new CopyRequest(
            services.token(given),
            given.required("RegionId"),
            given.text("ImageId"),
            Optional.empty(),
            List.of(
                new CopyTargetRequest(
                    given.required("DestinationRegionId"),
                    given.flag("Encrypted"),
                    given.text("KMSKeyId"),
                    given.text("DestinationImageName"),
                    given.text("DestinationDescription"),
                    given.text("ResourceGroupId"),
                    Optional.of(EcsServices.tags(given)),
                    Optional.empty(),
                    given.text("BaseImageId"))),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            given.text("Transfer"));
    Set<CopyOption> options = CopyOption.ECS;
    if (given.flag("DryRun").orElse(false)) {
      throw services.dryRun(
          state ->
              new CopyRules(state, services.policy(), 1, call.account()).check(request, options));
    }
    return services
        .commands()
        .send(
            call,
            new SubmitCopy(request, options),
            job ->
                new Fields()
                    .put("ImageId", services.target(job).imageId().orElseThrow().value())
                    .node());
  }

  private CompletionStage<ObjectNode> cancel(RpcCall call) {
    return services
        .commands()
        .send(
            call,
            new CancelCopy(call.required("RegionId"), call.required("ImageId")),
            imageId -> new Fields().node());
  }
}
