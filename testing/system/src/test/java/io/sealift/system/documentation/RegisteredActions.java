package io.sealift.system.documentation;

import io.sealift.coordinator.alibaba.ecs.EcsServices;
import io.sealift.coordinator.alibaba.kms.KmsServices;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.api.ApiActions;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterView;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.model.RandomIdSource;
import java.util.Optional;

/** The actions as a coordinator registers them, with nothing behind them. */
public final class RegisteredActions {
  private RegisteredActions() {}

  public static RpcActionRegistry all() {
    ClusterView view = new ClusterView();
    EcsServices ecs =
        new EcsServices(
            view,
            new ProgressAggregator(),
            new LiveAgents(),
            CatalogPolicy.DEFAULTS,
            new RandomIdSource());
    KmsServices kms = new KmsServices(view, new CompletionWaiter(view), Optional.empty());

    return ApiActions.of(ecs, kms);
  }
}
