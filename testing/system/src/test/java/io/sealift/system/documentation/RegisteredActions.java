package io.sealift.system.documentation;

import io.sealift.coordinator.alibaba.ecs.EcsActionContext;
import io.sealift.coordinator.alibaba.kms.KmsActionContext;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.api.RpcActionRegistryFactory;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.model.RandomIdSource;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.Optional;

/** The actions as a coordinator registers them, with nothing behind them. */
public final class RegisteredActions {
  private RegisteredActions() {}

  public static RpcActionRegistry all() {
    ClusterStateReplica replica = new ClusterStateReplica();
    EcsActionContext ecs =
        new EcsActionContext(
            replica,
            new ProgressAggregator(),
            new LiveAgents(),
            CatalogPolicy.DEFAULTS,
            new RandomIdSource());
    KmsActionContext kms =
        new KmsActionContext(
            replica, new CompletionWaiter(replica, SystemRuntime.INSTANCE), Optional.empty());

    return RpcActionRegistryFactory.of(ecs, kms);
  }
}
