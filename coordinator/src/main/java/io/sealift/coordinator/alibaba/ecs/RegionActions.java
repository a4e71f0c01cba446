package io.sealift.coordinator.alibaba.ecs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.alibaba.rpc.ActionSpec;
import io.sealift.coordinator.alibaba.rpc.ActionSpec.Access;
import io.sealift.coordinator.alibaba.rpc.Fields;
import io.sealift.coordinator.alibaba.rpc.Product;
import io.sealift.coordinator.alibaba.rpc.RpcActions;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.copy.RegionId;
import java.util.concurrent.CompletionStage;

/**
 * {@code DescribeRegions}: lists every region of the cluster. A region without a running agent is
 * shown as sold out.
 */
record RegionActions(EcsServices services) {
  void addTo(RpcActions actions) {
    actions.add(
        ActionSpec.of(Product.ECS, "DescribeRegions", Access.LOOK)
            .honoured("AcceptLanguage", "ResourceType", "InstanceChargeType"),
        this::describe);
  }

  private CompletionStage<ObjectNode> describe(RpcCall call) {
    call.parameters()
        .oneOf(
            "AcceptLanguage",
            notFound("InvalidAcceptLanguage.NotFound", "AcceptLanguage"),
            "zh-CN",
            "zh-TW",
            "en-US",
            "ja",
            "fr",
            "de",
            "ko");
    call.parameters()
        .oneOf(
            "ResourceType",
            notFound("InvalidResourceType.NotFound", "ResourceType"),
            "instance",
            "disk",
            "reservedinstance",
            "scu");
    // This service charges nothing, so all regions are available for every charge type.
    call.parameters()
        .oneOf(
            "InstanceChargeType",
            RpcException.invalid("InstanceChargeType"),
            "PrePaid",
            "PostPaid",
            "SpotWithPriceLimit",
            "SpotAsPriceGo");
    return completedFuture(
        new Fields()
            .list(
                "Regions",
                "Region",
                services.view().regions().stream().sorted().map(region -> region(region, call)))
            .node());
  }

  private Fields region(RegionId region, RpcCall call) {
    boolean served = !services.agents().aliveIn(region, call.now()).isEmpty();
    return new Fields()
        .put("RegionId", region.value())
        .put("RegionEndpoint", "")
        .put("LocalName", region.value())
        .put("Status", served ? "available" : "soldOut");
  }

  private static RpcException notFound(String code, String parameter) {
    return new RpcException(404, code, "The specified %s is not found.".formatted(parameter));
  }
}
