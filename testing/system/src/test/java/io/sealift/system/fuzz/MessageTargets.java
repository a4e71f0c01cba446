package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.agent.site.FuzzedSite;
import io.sealift.coordinator.decision.FuzzedEngine;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.RegionMessageDecoder;
import io.sealift.net.kafka.Topics;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.api.DiagnosisApi;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** The records on the topics of a region, and the requests of a site to a coordinator. */
final class MessageTargets {
  private static final RegionId SOUTH = new RegionId("south-1");

  private MessageTargets() {}

  static List<FuzzTarget> all() {
    return List.of(
        FuzzTarget.of(
            "report",
            MessageTargets::reportSeeds,
            input -> FuzzedEngine.report(message(ReportMessage.class, input)),
            MessageFormatException.class),
        FuzzTarget.of(
            "agent-message",
            () -> Seeds.golden(AgentMessage.class),
            MessageTargets::agentMessage,
            MessageFormatException.class),
        FuzzTarget.of(
            "view",
            MessageTargets::viewSeeds,
            input -> FuzzedSite.assemble(message(SiteMessage.class, input)),
            MessageFormatException.class),
        FuzzTarget.of(
            "catalog-entry",
            () -> List.of(Seeds.bytes(FuzzedEngine.validCatalog().value())),
            MessageTargets::catalogEntry,
            MessageFormatException.class),
        FuzzTarget.of(
            "record-key",
            Seeds.texts("agent-1"),
            key ->
                RegionMessageDecoder.agent(
                    new ConsumerRecord<>(
                        Topics.DEFAULT.reports(SOUTH), 0, 0, Seeds.text(key), key)),
            MessageFormatException.class),
        FuzzTarget.of(
            "record-header",
            Seeds.texts("00-%s-%s-01".formatted("a".repeat(32), "b".repeat(16))),
            MessageTargets::trace),
        FuzzTarget.of(
            "certificate",
            () -> List.of(certificate().getEncoded()),
            MessageTargets::heldCertificate,
            IOException.class),
        FuzzTarget.of(
            "join-request", MessageTargets::joinSeeds, MessageTargets::join, IOException.class),
        FuzzTarget.of(
            "join-key",
            () -> List.of(certificate().getPublicKey().getEncoded()),
            key -> CertificateAuthority.publicKey(Base64.getEncoder().encodeToString(key))));
  }

  private static List<byte[]> viewSeeds() throws IOException {
    return Stream.concat(
            FuzzedSite.validMessages().stream().map(JsonMessageCodec.of(SiteMessage.class)::encode),
            Seeds.golden(SiteMessage.class).stream())
        .toList();
  }

  /** Golden reports have all optional fields. They get the heads of tasks that are open. */
  private static List<byte[]> reportSeeds() throws IOException {
    List<ReportMessage> honest = FuzzedEngine.validReports();
    List<byte[]> seeds =
        new ArrayList<>(
            honest.stream().map(JsonMessageCodec.stamping(ReportMessage.class)::encode).toList());
    for (byte[] golden : Seeds.golden(ReportMessage.class)) {
      String text =
          Seeds.text(golden)
              .replace("south-1", "north-1")
              .replace("s-t1", FuzzedEngine.snapshot().value());
      ObjectNode json = (ObjectNode) StrictJson.mapper().readTree(text);
      honest.stream()
          .filter(report -> StrictJson.nameOf(report.getClass()).equals(json.path("type").asText()))
          .filter(ReportMessage.AttemptReport.class::isInstance)
          .findFirst()
          .ifPresent(report -> json.putPOJO("head", ((ReportMessage.AttemptReport) report).head()));
      seeds.add(StrictJson.bytes(json));
    }
    return seeds;
  }

  /** An accepted message must be the same after it was passed on. */
  private static <M> M message(Class<M> family, byte[] input) throws MessageFormatException {
    JsonMessageCodec<M> codec = JsonMessageCodec.lenient(family);
    M message = codec.decode(input);
    try {
      assertThat(codec.decode(codec.encode(message))).isEqualTo(message);
    } catch (MessageFormatException e) {
      throw new AssertionError("the codec refuses its own message", e);
    }
    return message;
  }

  private static AgentMessage agentMessage(byte[] input) throws MessageFormatException {
    AgentMessage message = message(AgentMessage.class, input);
    if (message instanceof AgentMessage.AgentRegistered agent) {
      // Coordinators, other agents and the command line call this address.
      var _ = HttpRequest.newBuilder(URI.create("https://" + agent.controlEndpoint()));
    }
    var diagnoses = new LiveAgents().diagnoses();
    diagnoses.onAgentMessage(message, Instant.EPOCH);
    for (var shown : diagnoses.of(message.region(), Instant.EPOCH).agents()) {
      assertThat(
              Stream.concat(
                  shown.log().stream(), shown.checks().stream().map(DiagnosisApi.CheckJson::text)))
          .allMatch(text -> text.matches("\"[^\"]*\"") && TextSanitizer.isPrintable(text));
    }
    return FuzzedEngine.agent(message);
  }

  private static CatalogEntry catalogEntry(byte[] input) throws MessageFormatException {
    SerializedCatalogEntry entry = new SerializedCatalogEntry(Seeds.text(input));
    assertThat(CatalogEntry.isSigned(entry, TestSigner.SIGNER.verifier(), SOUTH))
        .as("the seed is signed for another region")
        .isFalse();
    return CatalogEntry.parse(entry);
  }

  private static Optional<TraceParent> trace(byte[] input) {
    Optional<TraceParent> trace =
        TraceParent.parse(TraceHeader.text(new RecordHeaders().add(TraceParent.HEADER, input)));
    trace.ifPresent(parsed -> assertThat(TraceParent.parse(parsed.header())).contains(parsed));
    return trace;
  }

  private static X509Certificate certificate() {
    return CertificateAuthority.selfSigned("agent-south-1", Instant.EPOCH, Duration.ofDays(1))
        .certificate();
  }

  /** Reads what a coordinator reads before it knows who has signed the certificate. */
  private static List<Object> heldCertificate(byte[] input) throws IOException {
    String pem =
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(input));
    X509Certificate held = Pem.certificates("the agent", pem).get(0);
    return List.of(
        CertificateExpiry.describe(CertificateExpiry.of(held), Instant.EPOCH),
        TlsCertificate.commonNameOf(held),
        TlsCertificate.isSignedBy(held, List.of(held)));
  }

  private static List<byte[]> joinSeeds() {
    X509Certificate own = certificate();
    String key = Base64.getEncoder().encodeToString(own.getPublicKey().getEncoded());
    return List.of(
        StrictJson.bytes(
            new SiteApi.Joining(
                JoinToken.create(own).text(),
                key,
                Optional.of(new SiteApi.JoiningLogin("s".repeat(40), Optional.of("ak-1"))))));
  }

  private static Optional<PublicKey> join(byte[] input) throws IOException {
    SiteApi.Joining body = HostTargets.request(input, SiteApi.Joining.class);
    Optional<JoinToken> token = JoinToken.parse(body.token());
    token.ifPresent(parsed -> assertThat(parsed.text()).isEqualTo(body.token().strip()));
    return token.flatMap(any -> CertificateAuthority.publicKey(body.publicKey()));
  }
}
