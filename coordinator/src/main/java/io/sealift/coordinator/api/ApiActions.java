package io.sealift.coordinator.api;

import io.sealift.coordinator.alibaba.ecs.EcsServices;
import io.sealift.coordinator.alibaba.kms.KmsServices;
import io.sealift.coordinator.alibaba.ros.StackActions;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;

/** Builds the registry of all actions of the Alibaba Cloud compatible RPC APIs, such as ECS and KMS. */
public final class ApiActions {
  private ApiActions() {}

  public static RpcActionRegistry of(EcsServices ecs, KmsServices kms) {
    RpcActionRegistry actions = new RpcActionRegistry();
    ecs.addTo(actions);
    kms.addTo(actions);
    new StackActions(ecs).addTo(actions);
    return actions;
  }
}
