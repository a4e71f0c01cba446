package io.sealift.agent;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.membership.AgentEndpoints;
import io.sealift.agent.server.BlockingFutures;
import io.sealift.agent.server.LocalAddressResolver;
import io.sealift.agent.server.UserTransferDispatcher;
import io.sealift.agent.server.block.BlockPortContent;
import io.sealift.agent.server.block.BlockServer;
import io.sealift.agent.server.control.ControlServer;
import io.sealift.agent.server.management.ManagementPort;
import io.sealift.agent.server.management.ManagementServer;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.tls.TlsCertificate;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The servers of an agent's three ports. {@link AgentServices} closes them, in step with its own
 * parts.
 */
final class AgentServers {
  final Vertx vertx;
  final UserTransferDispatcher transfers;
  final BlockServer blocks;
  final ManagementPort management;
  private final ControlServer control;

  /** The handlers of the block port and of the control port. */
  record Content(
      TicketAuthorizer authorizer,
      TlsCertificate certificate,
      BlockPortContent blocks,
      ControlServer.Handlers control,
      Function<Vertx, UserTransferDispatcher> transfers) {}

  /** Opens the ports. */
  AgentServers(
      RegionAgentSettings settings,
      AgentEnvironment environment,
      Content content,
      AgentEndpoints endpoints,
      RoleMetricsRegistry metrics,
      Supplier<Optional<String>> whyNotReady) {
    RoleRuntime runtime = environment.runtime();
    MeterRegistry meters = metrics.registry();
    vertx = environment.network().servers().get();
    transfers = content.transfers().apply(vertx);
    blocks =
        new BlockServer(
            runtime, vertx, content.authorizer(), content.blocks(), transfers::serve, meters);
    control =
        new ControlServer(
            vertx, content.certificate(), content.control(), transfers, endpoints::block);
    endpoints.open(blocks, control);
    management =
        new ManagementPort(
            certificate -> new ManagementServer(vertx, metrics, whyNotReady, certificate),
            () -> LocalAddressResolver.resolve(settings.management().bindHost()),
            settings.ports().management(),
            settings.management().certificate(),
            runtime,
            meters);
  }

  void drain(Duration grace) {
    BlockingFutures.await(
        Future.join(blocks.drain(grace), control.drain(grace)),
        grace.plus(BlockingFutures.TIMEOUT),
        "drain the ports");
  }

  void closePorts() {
    BlockingFutures.await(Future.join(blocks.close(), control.close()), "close the ports");
  }
}
