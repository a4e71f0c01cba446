package io.sealift.coordinator.alibaba.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Registers the actions of one Alibaba Cloud API (ECS, KMS or ROS). Each method returns the new
 * {@link ActionSpec}, on which the caller declares the parameters.
 */
public record RpcActionRegistrar(RpcActionRegistry registry, AlibabaProduct product) {
  /** Adds an action that only reads, and answers at once. */
  public ActionSpec read(String name, Function<RpcCall, ResponseFields> handler) {
    return registry.add(
        new ActionSpec(
            product,
            name,
            ActionSpec.Access.LOOK,
            handler.andThen(CompletableFuture::completedFuture)));
  }

  public ActionSpec change(
      String name, Function<RpcCall, CompletionStage<ResponseFields>> handler) {
    return registry.add(new ActionSpec(product, name, ActionSpec.Access.CHANGE, handler));
  }
}
