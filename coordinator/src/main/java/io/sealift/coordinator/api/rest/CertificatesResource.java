package io.sealift.coordinator.api.rest;

import io.sealift.api.SiteApi;
import io.sealift.api.SiteApi.AuthorityJson;
import io.sealift.api.SiteApi.CertificatesJson;
import io.sealift.api.SiteApi.JoinTokenJson;
import io.sealift.api.SiteApi.NewJoinToken;
import io.sealift.authority.JoinToken;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.rules.JoinRules;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.RegionId;
import io.sealift.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The cluster's certificates and its authority, and the creation of join tokens. */
public record CertificatesResource(
    ClusterView view, ClusterCertificates certificates, Commands commands, InstantSource clock) {

  public void addTo(Routes routes) {
    routes
        .get(SiteApi.LIST_CERTIFICATES, this::listCertificates)
        .open(SiteApi.GET_AUTHORITY, this::getAuthority)
        .post(SiteApi.CREATE_JOIN_TOKEN, this::createJoinToken);
  }

  /**
   * Lists when the certificates of brokers, regions and this coordinator expire. Only for
   * administrators.
   */
  private Response listCertificates(Call call) {
    call.requireAdministrator();
    return Response.ok(
        new CertificatesJson(certificates.authority().isPresent(), certificates.list()));
  }

  /** Returns the certificates of the authority. A new site compares them with its token. */
  private Response getAuthority(Call call) {
    return Response.ok(new AuthorityJson(Pem.of(authorities())));
  }

  /**
   * Creates a token that lets one machine join the region, within an hour. Only for administrators.
   */
  private CompletionStage<Response> createJoinToken(Call call) {
    call.requireAdministrator();
    NewJoinToken body = call.body(NewJoinToken.class);
    RegionId region = call.id("region", RegionId::new);
    JoinToken token = JoinToken.create(authorities().get(0));
    String url =
        certificates.requireAuthority().joinUrl().orElseGet(() -> "https://" + call.header("host"));
    return commands.send(
        call,
        new JoinTokenCommand.CreateJoinToken(
            region.value(), token.id(), call.identity().accessKeyId(), body.expiresInSeconds()),
        subject ->
            Response.ok(
                new JoinTokenJson(
                    region,
                    token.text(),
                    url,
                    "sealift join %s --token %s".formatted(url, token.text()),
                    expiry(region, token))));
  }

  private Instant expiry(RegionId region, JoinToken token) {
    return view.read(state -> state.find(JoinTokens.class, JoinTokens.KIND + region))
        .flatMap(all -> all.find(token.id()))
        .orElseThrow(JoinRules::unknown)
        .expiresAt();
  }

  private List<X509Certificate> authorities() {
    try {
      return certificates.requireAuthority().at(clock.instant()).authorities();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
