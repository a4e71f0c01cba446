package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.model.RegionId;

/**
 * {@code DescribeRegions}: lists every region of the cluster. A region without a running agent is
 * shown as sold out.
 */
record RegionActions(EcsActionContext context) {
  void addTo(RpcActionRegistrar actions) {
    actions
        .read("DescribeRegions", this::describe)
        .honoured("AcceptLanguage", "ResourceType", "InstanceChargeType");
  }

  private ResponseFields describe(RpcCall call) {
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
    // Validate the charge type, but do not filter by it, because Sealift has no billing.
    call.parameters()
        .oneOf(
            "InstanceChargeType",
            RpcException.invalid("InstanceChargeType"),
            "PrePaid",
            "PostPaid",
            "SpotWithPriceLimit",
            "SpotAsPriceGo");
    return new ResponseFields()
        .list(
            "Regions",
            "Region",
            context.replica().regions().stream()
                .sorted()
                .map(region -> regionFields(region, call)));
  }

  private ResponseFields regionFields(RegionId region, RpcCall call) {
    boolean hasLiveAgent = !context.agents().aliveIn(region, call.now()).isEmpty();
    return new ResponseFields()
        .put("RegionId", region.value())
        .put("RegionEndpoint", "")
        .put("LocalName", region.value())
        .put("Status", hasLiveAgent ? "available" : "soldOut");
  }

  private static RpcException notFound(String code, String parameter) {
    return new RpcException(404, code, "The specified %s is not found.".formatted(parameter));
  }
}
