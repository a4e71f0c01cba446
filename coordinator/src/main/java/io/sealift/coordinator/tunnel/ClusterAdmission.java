package io.sealift.coordinator.tunnel;

import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.tunnel.TunnelGrant.Purpose;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.dial.LoopbackSockets;
import io.sealift.net.dial.PortKind;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelProof;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.view.SiteMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Admits the cluster's sites and users. A site reaches Kafka, the head office's agents, and the
 * regions that it probes or copies from. An access key reaches only the head office's agents within
 * its scope, and a copy key reaches nothing. Thread-safe.
 */
public record ClusterAdmission(
    ClusterTunnels tunnels,
    ClusterStateReplica replica,
    LiveAgents agents,
    Authenticator authenticator,
    TunnelClient.Authorities authorities,
    InstantSource clock)
    implements TunnelAdmission {
  @Override
  public TunnelGrant admit(TunnelRequest request, String challenge, String address)
      throws TunnelRefusedException, IOException {
    TunnelTarget target = request.target();
    TunnelProof proof =
        request
            .proof()
            .orElseThrow(() -> new TunnelRefusedException("the request is not signed", true));
    if (!proof.hasCertificate()) {
      return admitUser(proof, challenge, target);
    }
    SiteIdentity site = SiteIdentity.of(request, challenge, authorities.read(), clock.instant());
    if (!isMember(site)) {
      throw new TunnelRefusedException(
          "it does not know this site, or the region was removed, or this machine was replaced",
          true);
    }
    TunnelGrant.Destination destination = destination(site.region(), target);
    return site.grant(
        destination,
        () ->
            isMember(site)
                && !(destination instanceof TunnelGrant.CalledAgent called
                    && called.purpose() != Purpose.PROBE
                    && !mayContinue(site.region(), called)));
  }

  private boolean mayContinue(RegionId caller, TunnelGrant.CalledAgent called) {
    return mayCopy(caller, called.region()) && !(called.purpose() == Purpose.RELAY && isRelayOff());
  }

  /** Whether the caller may cause more traffic at the source than a probe does. */
  private boolean mayCopy(RegionId caller, RegionId source) {
    Instant now = clock.instant();
    replica.visit(state -> agents.peers().plan(state, now));
    return source.equals(caller)
        || isAtHeadOffice(caller)
        || isAtHeadOffice(source)
        || agents.peers().isInUse(source, caller, now);
  }

  private Optional<RegionId> localRegion() {
    return tunnels.local().agent().map(agent -> agent.id().region());
  }

  @Override
  public Optional<Long> relayRate() {
    return replica.read(state -> List.copyOf(state.regions())).stream()
        .filter(this::isAtHeadOffice)
        .flatMap(
            region -> replica.read(state -> RegionRateLimit.of(state, region)).sendShare().stream())
        .min(Comparator.naturalOrder());
  }

  private boolean isRelayOff() {
    return relayRate().equals(Optional.of(0L));
  }

  private boolean isAtHeadOffice(RegionId region) {
    return localRegion().equals(Optional.of(region))
        || agents.aliveIn(region, clock.instant()).stream()
            .anyMatch(agent -> LiveAgents.tunnelForUsers(agent).isPresent());
  }

  private boolean isMember(SiteIdentity site) {
    return replica
        .read(state -> Region.active(state, site.region()))
        .map(Region::principal)
        .equals(Optional.of(site.principal()));
  }

  private TunnelGrant admitUser(TunnelProof proof, String challenge, TunnelTarget target)
      throws TunnelRefusedException, IOException {
    CallerIdentity user =
        authenticator
            .identify(proof.signer(), secret -> proof.isSignedWith(secret, challenge, target))
            .filter(this::isValid)
            .orElseThrow(
                () -> new TunnelRefusedException("it does not accept this access key", true));
    Optional<RegionId> region = target.agent().map(QualifiedAgentId::region);
    Optional<RegionId> agentRegion = region.or(this::localRegion);
    if (user.onlyCopies() || !agentRegion.map(user::covers).orElse(true)) {
      throw new TunnelRefusedException(
          "this access key may only " + user.scope().orElseThrow().describe(), true);
    }
    if (!isAgentPort(target.port())
        || target.callId().isPresent()
        || !region.map(this::isAtHeadOffice).orElse(true)) {
      throw new TunnelRefusedException("an access key reaches only the head office's agent", true);
    }
    return new TunnelGrant(
        LoopbackSockets.CallerKind.USER,
        user.accessKeyId(),
        // A user has no region, so the agent counts the tunnel as one of its own region.
        region.isEmpty() ? localAgent(target.port()) : destination(region.get(), target),
        () -> isValid(user));
  }

  private boolean isValid(CallerIdentity user) {
    return !user.hasExpired(clock.instant()) && authenticator.hasStayedEnabled(user);
  }

  private static boolean isAgentPort(PortKind port) {
    return port == PortKind.CONTROL || port == PortKind.BLOCK;
  }

  private TunnelGrant.Destination destination(RegionId caller, TunnelTarget target)
      throws TunnelRefusedException, IOException {
    if (target.port() == PortKind.KAFKA) {
      return broker(target.brokerPort());
    }
    if (!isAgentPort(target.port())) {
      throw new TunnelRefusedException("there is no such target", false);
    }
    if (target.callId().isPresent()) {
      return new TunnelGrant.WaitingCall(target.callId().get());
    }
    return target.agent().isEmpty()
            || target.agent().equals(tunnels.local().agent().map(LocalTargets.Agent::id))
        ? localAgent(target.port())
        : calledAgent(caller, target.agent().get(), target.port());
  }

  /** Returns the broker that advertises the port. Without a port, any broker will do. */
  private TunnelGrant.Destination broker(Optional<Integer> port) throws TunnelRefusedException {
    if (tunnels.local().brokers().isEmpty()) {
      throw new TunnelRefusedException("Kafka does not run beside this coordinator", false);
    }
    if (port.isPresent() && !tunnels.local().brokerPorts().contains(port.get())) {
      throw new TunnelRefusedException(
          "no broker has port %d; repeat 'sealift join' without a token".formatted(port.get()),
          false);
    }
    return new TunnelGrant.Listener(
        tunnels.local().brokers().stream()
            .filter(broker -> port.isEmpty() || port.get() == broker.port())
            .map(broker -> new InetSocketAddress(broker.host(), broker.port()))
            // The name of a stopped container does not resolve.
            .filter(address -> !address.isUnresolved())
            .toList());
  }

  private TunnelGrant.Destination localAgent(PortKind port)
      throws TunnelRefusedException, IOException {
    LocalTargets.Agent agent =
        tunnels
            .local()
            .agent()
            .orElseThrow(
                () -> new TunnelRefusedException("no agent runs beside this coordinator", false));
    return new TunnelGrant.Listener(
        List.of(
            LoopbackSockets.listenerAddress(
                port == PortKind.BLOCK ? agent.block() : agent.control())));
  }

  private TunnelGrant.Destination calledAgent(
      RegionId caller, QualifiedAgentId agentName, PortKind port) throws TunnelRefusedException {
    Instant now = clock.instant();
    RegionId source = agentName.region();
    // Without this check, any site could cause traffic on the metered link of any other.
    if (!source.equals(caller)
        && !isAtHeadOffice(source)
        && !replica
            .read(state -> agents.peers().plan(state, now))
            .probed()
            .getOrDefault(caller, Set.of())
            .contains(source)) {
      throw new TunnelRefusedException("%s does not copy from %s".formatted(caller, source), false);
    }
    String certificateSha256 =
        agents
            .find(agentName)
            .filter(registration ->
                registration.isAlive(now) && registration.agent().tunnel().isPresent())
            .orElseThrow(() ->
                new TunnelRefusedException(
                    "agent %s is not connected to the head office's port"
                        .formatted(agentName.agentId()),
                    false))
            .agent()
            .certificateSha256();
    return new TunnelGrant.CalledAgent(
        source,
        purpose(caller, source),
        callId ->
            tunnels
                .siteSender()
                .accept(
                    source,
                    new SiteMessage.TunnelWanted(
                        certificateSha256, port == PortKind.BLOCK, caller, callId)));
  }

  private Purpose purpose(RegionId caller, RegionId source) throws TunnelRefusedException {
    if (isAtHeadOffice(caller) || isAtHeadOffice(source)) {
      return Purpose.TRANSFER;
    } else if (!mayCopy(caller, source)) {
      return Purpose.PROBE;
    } else if (isRelayOff()) {
      throw new TunnelRefusedException(
          "its send limit allows no copies between remote sites now", false);
    }
    return Purpose.RELAY;
  }
}
