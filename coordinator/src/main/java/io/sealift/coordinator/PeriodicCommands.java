package io.sealift.coordinator;

import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.progress.RepeatedHostReports;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.util.Map;

/** Passes to the engine, in batches, the facts that are too frequent for a command each. */
final class PeriodicCommands {
  private PeriodicCommands() {}

  /** Starts to send the commands, until the caller closes the result. */
  static Worker start(
      ClusterStateReplica replica,
      CommandSender sender,
      AccessKeyUseTracker keyUses,
      RepeatedHostReports hostReports,
      RoleRuntime runtime) {
    Worker timer = runtime.worker("periodic-commands");
    timer.repeat(
        AccessKeyUseTracker.FLUSH_INTERVAL,
        AccessKeyUseTracker.FLUSH_INTERVAL,
        () -> keyUses.flush(replica, sender));
    timer.repeat(
        RepeatedHostReports.INTERVAL,
        RepeatedHostReports.INTERVAL,
        () -> {
          for (Map<String, Long> batch :
              replica.read(state -> hostReports.takeBatches(state, runtime.instant()))) {
            var _ =
                sender
                    .send(
                        Account.FIRST_ADMINISTRATOR,
                        new TraceParentFactory().newTrace(),
                        new ImageVersionCommand.HostsHeard(batch))
                    .whenComplete((outcome, failure) -> {
                      if (failure != null) {
                        hostReports.sendAgain(batch.keySet());
                      }
                    });
          }
        });
    return timer;
  }
}
