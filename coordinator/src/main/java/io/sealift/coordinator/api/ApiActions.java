package io.sealift.coordinator.api;

import io.sealift.coordinator.alibaba.ecs.EcsServices;
import io.sealift.coordinator.alibaba.kms.KmsServices;
import io.sealift.coordinator.alibaba.ros.StackActions;
import io.sealift.coordinator.alibaba.rpc.RpcActions;

/** Lists all actions of the RPC interfaces. */
public final class ApiActions {
  private ApiActions() {}

  public static RpcActions of(EcsServices ecs, KmsServices kms) {
    RpcActions actions = new RpcActions();
    ecs.addTo(actions);
    kms.addTo(actions);
    new StackActions(ecs).addTo(actions);
    return actions;
  }
}
