package io.sealift.coordinator.api;

import io.sealift.coordinator.alibaba.ecs.EcsActionContext;
import io.sealift.coordinator.alibaba.kms.KmsActionContext;
import io.sealift.coordinator.alibaba.ros.StackActions;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;

/**
 * Builds the registry of all actions of the Alibaba Cloud compatible RPC APIs, such as ECS and KMS.
 */
public final class RpcActionRegistryFactory {
  private RpcActionRegistryFactory() {}

  public static RpcActionRegistry of(EcsActionContext ecs, KmsActionContext kms) {
    RpcActionRegistry actions = new RpcActionRegistry();
    ecs.addTo(actions);
    kms.addTo(actions);
    new StackActions(ecs).addTo(actions);
    return actions;
  }
}
