package io.sealift.coordinator.api.rest;

import io.sealift.api.AgentJson;
import io.sealift.api.RefusedException;
import io.sealift.api.SiteApi;
import io.sealift.api.SiteApi.JoinStatusJson;
import io.sealift.api.SiteApi.JoinedJson;
import io.sealift.api.SiteApi.Joining;
import io.sealift.authority.CertificateAuthority;
import io.sealift.authority.JoinToken;
import io.sealift.coordinator.account.RefusalLimit;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.certificate.AuthoritySettings;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.rules.JoinRules;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.RegionReader;
import io.sealift.coordinator.view.RegionViews;
import io.sealift.copy.RegionId;
import io.sealift.kafka.Principals;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.signature.Hashes;
import io.sealift.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.PublicKey;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/join}: the requests of a new machine. A join token in the body authenticates them. */
public record JoinResource(
    ClusterView view,
    ClusterCertificates certificates,
    RegionReader regions,
    Commands commands,
    RefusalLimit refusals,
    InstantSource clock) {

  /** This program is not older, so a clock that shows an earlier time is wrong. */
  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00Z");

  public void addTo(Routes routes) {
    routes
        .openPost(SiteApi.GET_JOIN_STATUS, this::getJoinStatus)
        .openPost(SiteApi.JOIN, this::join);
  }

  /**
   * Tells what a machine needs to join, and whether the region's agents run. Does not use up the
   * token.
   */
  private CompletionStage<Response> getJoinStatus(Call call) {
    RegionId region = admit(call).region();
    Instant now = clock.instant();
    List<AgentRegistered> alive = regions.agents().aliveIn(region, now);
    List<AgentJson> agents = alive.stream().map(agent -> RegionViews.agent(agent, true)).toList();
    return CompletableFuture.completedFuture(
        Response.ok(
            view.read(
                state ->
                    new JoinStatusJson(
                        region,
                        certificates.kafka(),
                        state
                            .find(RegionStore.class, RegionStore.KIND + region)
                            .map(RegionStore::storeId),
                        KeyRingRecord.of(state, region).ringId(),
                        RegionViews.store(alive, true),
                        RegionViews.keyProtection(state, alive, account -> false),
                        agents,
                        RegionViews.links(state, regions.agents(), now).stream()
                            .filter(link -> List.of(link.source(), link.target()).contains(region))
                            .toList()))));
  }

  /** Signs a certificate for the key. Afterwards, the token works only with this key. */
  private CompletionStage<Response> join(Call call) {
    JoinTokens tokens = admit(call);
    Joining body = call.body(Joining.class);
    // Signed first, so that a failure does not use up the token.
    JoinedJson joined = new JoinedJson(tokens.region(), sign(tokens, key(body)));
    return commands.send(call, use(body), region -> Response.ok(joined));
  }

  /**
   * A site cannot choose host names: with the server's, it could pose as a broker or a coordinator.
   */
  private String sign(JoinTokens tokens, PublicKey key) {
    AuthoritySettings own = certificates.requireAuthority();
    // By a clock that is behind, the certificate would be expired once the clock is corrected.
    Instant confirmed = view.read(state -> ClockReading.confirmed(state, clock.instant()));
    Instant now = confirmed.isAfter(clock.instant()) ? confirmed : clock.instant();
    if (now.isBefore(WRITTEN)) {
      throw RefusedException.conflict(
          "clock", "the server's clock shows %s; correct it first".formatted(now));
    }
    try {
      return Pem.of(
          List.of(
              own.at(now)
                  .authority()
                  .sign(
                      tokens.principal(),
                      Principals.hosts(tokens.principal(), Principals.agent(tokens.region())),
                      key,
                      now,
                      own.lifetime())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JoinTokens admit(Call call) {
    Instant now = clock.instant();
    try {
      JoinTokenCommand.UseJoinToken use = use(call.body(Joining.class));
      JoinTokens tokens = view.read(state -> JoinRules.used(state, use, now));
      call.audit().by(tokens.find(use.tokenId()).orElseThrow().createdBy().value(), "JOIN_TOKEN");
      return tokens;
    } catch (RefusedException e) {
      call.audit().deny();
      throw refusals.counted(e, call.exchange().address(), now);
    }
  }

  private static JoinTokenCommand.UseJoinToken use(Joining body) {
    return new JoinTokenCommand.UseJoinToken(
        JoinToken.parse(body.token()).orElseThrow(JoinRules::unknown).id(),
        Hashes.sha256Hex(key(body).getEncoded()));
  }

  private static PublicKey key(Joining body) {
    return CertificateAuthority.publicKey(body.publicKey())
        .orElseThrow(
            () ->
                RefusedException.invalid(
                    "publicKey", "must be a P-256 key, X.509 encoding in base64"));
  }
}
