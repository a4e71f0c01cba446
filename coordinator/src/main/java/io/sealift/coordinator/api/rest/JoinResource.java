package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.AuthFailureLimiter;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.JoinTokenCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.account.JoinTokenValidator;
import io.sealift.coordinator.policy.account.JoinedMachineAccessKeys;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.AccountId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.AuthorityJson;
import io.sealift.protocol.api.SiteApi.CertificatesJson;
import io.sealift.protocol.api.SiteApi.JoinStatusJson;
import io.sealift.protocol.api.SiteApi.JoinTokenJson;
import io.sealift.protocol.api.SiteApi.JoinedJson;
import io.sealift.protocol.api.SiteApi.Joining;
import io.sealift.protocol.api.SiteApi.NewJoinToken;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints with which machines join the cluster: the cluster's certificates and its
 * authority, the creation of join tokens, and {@code /v1/join}. A join token in the body
 * authenticates the requests of a new machine.
 */
public record JoinResource(
    ClusterCertificates certificates,
    RegionReader regions,
    AuthFailureLimiter failureLimiter,
    ClusterBackupService backups,
    AccessKeyFactory keyFactory,
    LocalTargets targets) {
  /**
   * The body limit of the request that creates a join token. That request may carry a key ring
   * backup in base64.
   */
  private static final int MAX_TOKEN_BODY_BYTES = 1 << 20;

  /** A time before this program was written. A clock that shows an earlier time is wrong. */
  private static final Instant EARLIEST_VALID_TIME = Instant.parse("2026-01-01T00:00:00Z");

  public void addTo(Routes routes) {
    routes
        .openPost(SiteApi.GET_JOIN_STATUS, this::getJoinStatus)
        .openPost(SiteApi.JOIN, this::join)
        .get(SiteApi.LIST_CERTIFICATES, this::listCertificates)
        .open(SiteApi.GET_AUTHORITY, this::getAuthority)
        .change(SiteApi.CREATE_JOIN_TOKEN, MAX_TOKEN_BODY_BYTES, this::createJoinToken);
  }

  /**
   * Returns the settings that a machine needs to join its region, and whether the region's agents
   * run. Does not use up the token.
   */
  private CompletionStage<Response> getJoinStatus(RestCall call) {
    JoinTokens tokens = authenticateToken(call);
    RegionId region = tokens.region();
    Optional<AccountId> imageOwner =
        tokens.find(parseToken(call.body(Joining.class)).id()).flatMap(JoinTokens.Token::imagesOf);
    Instant now = call.now();
    List<AgentRegistered> liveAgents = regions.agents().aliveIn(region, now);
    List<AgentJson> agents =
        liveAgents.stream().map(agent -> RegionJsonMapper.agent(agent, true)).toList();
    return CompletableFuture.completedFuture(
        Response.ok(
            call.read(state ->
                new JoinStatusJson(
                    region,
                    certificates.kafka().bootstrapServers(),
                    RegionStore.of(state, region).map(RegionStore::storeId),
                    KeyRingRecord.of(state, region).ringId(),
                    RegionJsonMapper.store(liveAgents, true),
                    RegionJsonMapper.keyProtection(state, liveAgents, account -> false),
                    agents,
                    RegionJsonMapper.links(state, regions.agents(), now).stream()
                        .filter(link -> List.of(link.source(), link.target()).contains(region))
                        .toList(),
                    imageOwner))));
  }

  /**
   * Joins a machine to its region by issuing a certificate for its public key. Afterwards, the join
   * token works only with that public key.
   */
  private CompletionStage<Response> join(RestCall call) {
    JoinTokens tokens = authenticateToken(call);
    Joining body = call.body(Joining.class);
    // Sign the certificate first, so that a failure to sign does not use up the join token.
    String certificate = issueCertificate(call, tokens, parsePublicKey(body));
    JoinToken token = parseToken(body);
    Optional<String> keyRing = backups.joinKeyRings().find(token);
    RegionId region = tokens.region();
    return call.send(
        useTokenCommand(body, body.login().map(this::requestedLogin)),
        subject ->
            Response.ok(
                new JoinedJson(
                    region,
                    certificate,
                    keyRing,
                    body.login()
                        .flatMap(
                            login -> accessKeyId(call, storedToken(call, region, token), login)))));
  }

  private JoinTokenCommand.RequestedLogin requestedLogin(SiteApi.JoiningLogin login) {
    if (!login.secret().matches("[a-z0-9]{40}")) {
      throw RefusedException.invalid("login.secret", "must be 40 lower-case letters or digits");
    }
    AccessKeyFactory.GeneratedKey generated = keyFactory.create(login.secret());
    return new JoinTokenCommand.RequestedLogin(
        new AccountCommand.NewKey(generated.key().id(), generated.sealedSecret()),
        login.accessKeyId());
  }

  /**
   * Returns the id of the access key that was issued for this join token. Returns empty if that key
   * is missing or disabled, or if {@code login} matches neither the key's id nor its secret.
   */
  private Optional<String> accessKeyId(
      RestCall call, JoinTokens.Token token, SiteApi.JoiningLogin login) {
    return call.read(state -> token.imagesOf().flatMap(state::account))
        .flatMap(account -> token.accessKeyId().flatMap(account::accessKey))
        .filter(Account.StoredAccessKey::enabled)
        .filter(key ->
            login.accessKeyId().equals(token.accessKeyId())
                || keyFactory.hasSecret(key, login.secret()))
        .map(Account.StoredAccessKey::id);
  }

  /**
   * Issues the site's certificate with fixed host names. A site that could choose them could
   * impersonate a broker or a coordinator.
   */
  private String issueCertificate(RestCall call, JoinTokens tokens, PublicKey key) {
    CertificateAuthoritySettings authority = certificates.requireAuthority();
    // If the local clock is behind the time that the engine recorded in the journal, use the
    // journal's time. Otherwise the certificate could be expired once the clock is corrected.
    Instant confirmed = call.read(state -> ClockReading.confirmed(state, call.now()));
    Instant now = confirmed.isAfter(call.now()) ? confirmed : call.now();
    if (now.isBefore(EARLIEST_VALID_TIME)) {
      throw RefusedException.conflict(
          "clock",
          "the server's clock shows %s; correct it first".formatted(ReadableTime.utc(now)));
    }
    try {
      return Pem.of(
          List.of(
              authority
                  .openDirectory(now)
                  .authority()
                  .sign(
                      tokens.principal(),
                      Principals.hosts(tokens.principal(), Principals.agent(tokens.region())),
                      key,
                      now,
                      authority.lifetime())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JoinTokens authenticateToken(RestCall call) {
    Instant now = call.now();
    try {
      JoinTokenCommand.UseJoinToken useCommand =
          useTokenCommand(call.body(Joining.class), Optional.empty());
      JoinTokens tokens =
          call.read(state -> JoinTokenValidator.requireValidToken(state, useCommand, now));
      call.audit()
          .setCaller(
              tokens.find(useCommand.tokenId()).orElseThrow().createdBy().value(), "JOIN_TOKEN");
      return tokens;
    } catch (RefusedException e) {
      call.audit().markAsDenied();
      throw failureLimiter.recordRefusal(e, call.exchange().address(), now);
    }
  }

  private static JoinTokenCommand.UseJoinToken useTokenCommand(
      Joining body, Optional<JoinTokenCommand.RequestedLogin> login) {
    return new JoinTokenCommand.UseJoinToken(
        parseToken(body).id(), Hashes.sha256Hex(parsePublicKey(body).getEncoded()), login);
  }

  private static JoinToken parseToken(Joining body) {
    return JoinToken.parse(body.token()).orElseThrow(JoinTokenValidator::unknownToken);
  }

  private static PublicKey parsePublicKey(Joining body) {
    return CertificateAuthority.publicKey(body.publicKey())
        .orElseThrow(() ->
            RefusedException.invalid("publicKey", "must be a P-256 key, X.509 encoding in base64"));
  }

  /**
   * Lists when the certificates of brokers, regions and this coordinator expire. Only for
   * administrators.
   */
  private Response listCertificates(RestCall call) {
    call.requireAdministrator();
    return Response.ok(
        new CertificatesJson(certificates.authority().isPresent(), certificates.list()));
  }

  /**
   * Returns the certificates of the cluster's certificate authority. A new site verifies them
   * against its join token.
   */
  private Response getAuthority(RestCall call) {
    return Response.ok(
        new AuthorityJson(
            Pem.of(authorities(call)),
            certificates.kafka().bootstrapServers(),
            backups.recovery().map(PublicRecoveryKeyFile::keys),
            targets.equals(LocalTargets.NONE)
                ? Optional.empty()
                : Optional.of(SiteApi.TunnelJson.of(targets.brokerPorts())),
            Optional.of(certificates.kafka().topics())
                .filter(topics -> !topics.equals(Topics.DEFAULT))
                .map(Topics::prefix)));
  }

  /**
   * Creates a token that lets one machine join the region, within an hour. Only for administrators.
   */
  private CompletionStage<Response> createJoinToken(RestCall call) {
    call.requireAdministrator();
    NewJoinToken body = call.body(NewJoinToken.class);
    RegionId region = call.id("region", RegionId::new);
    JoinToken token = JoinToken.create(authorities(call).get(0));
    String url =
        certificates.requireAuthority().joinUrl().orElseGet(() -> "https://" + call.header("host"));
    Optional<String> imageOwner =
        body.imagesOf().isPresent()
            ? body.imagesOf().filter(name -> !name.equals(NewJoinToken.NO_ACCOUNT))
            : call.read(state ->
                    new JoinedMachineAccessKeys(state, region).defaultAccount(call.account()))
                .map(AccountId::value);
    imageOwner.ifPresent(name -> call.audit().addIds("accountId", name));
    body.keyRing().ifPresent(keyRing -> backups.joinKeyRings().put(token, keyRing));
    return call.send(
        new JoinTokenCommand.CreateJoinToken(
            region.value(),
            token.id(),
            call.identity().accessKeyId(),
            body.expiresInSeconds(),
            imageOwner),
        subject ->
            Response.ok(
                new JoinTokenJson(
                    region,
                    token.text(),
                    url,
                    "sealift join %s --token %s"
                        .formatted(url.contains("[") ? "'" + url + "'" : url, token.text()),
                    storedToken(call, region, token).expiresAt(),
                    imageOwner.map(AccountId::new))));
  }

  private static JoinTokens.Token storedToken(RestCall call, RegionId region, JoinToken token) {
    return call.read(state -> state.find(JoinTokens.class, JoinTokens.KIND + region))
        .flatMap(tokens -> tokens.find(token.id()))
        .orElseThrow(JoinTokenValidator::unknownToken);
  }

  private List<X509Certificate> authorities(RestCall call) {
    try {
      return certificates.requireAuthority().openDirectory(call.now()).authorities();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
