package io.sealift.system.simulation.recovery;

import io.sealift.client.RestFailure;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.system.simulation.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** Calls the head office as its administrator, who tries again during an outage. */
record AdministratorCalls(SimulatedCluster cluster) {
  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  <A> A call(ApiRoute<Empty, A> route) throws IOException, InterruptedException {
    return call(route, new Empty());
  }

  <Q, A> A call(ApiRoute<Q, A> route, Q request) throws IOException, InterruptedException {
    Instant deadline = cluster.simulation().now().plus(TIMEOUT);
    while (true) {
      try {
        return cluster.office().call(route, request);
      } catch (IOException e) {
        // The agent of a dead machine counts as running for some minutes.
        boolean isFinal = e instanceof RestFailure refusal && !refusal.is(RefusalReason.AGENT_RUNS);
        if (isFinal || cluster.simulation().now().isAfter(deadline)) {
          throw e;
        }
        cluster.run(PAUSE);
      }
    }
  }
}
