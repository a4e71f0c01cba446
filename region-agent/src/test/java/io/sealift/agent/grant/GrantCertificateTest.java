package io.sealift.agent.grant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.LargeKey;
import io.sealift.agent.certificate.ClientCertificates;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.model.AgentId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent gets a data key only with the certificate that it registered. */
@Tag("gate")
class GrantCertificateTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(8192, 4096, 16_384);
  private static final AgentId CALLER = new AgentId("agent-caller");

  @TempDir Path directory;
  private final AgentSigner signer =
      new AgentSigner(CALLER, new TicketVerifier(SystemRuntime.INSTANCE.monotonic()));
  private final TlsCertificate registered = ClientCertificates.create(CALLER, Clock.systemUTC());
  private FakeCoordinator cluster;
  private String ticket = "";
  private String pullTicket = "";

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    byte[] disk = new byte[8192];
    new Random(5).nextBytes(disk);
    SourceSnapshot source = cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
    ticket = cluster.grantTicket(source, cluster.south);
    pullTicket = cluster.pullTicket(source, cluster.south);
    cluster.north.meet(caller());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** An agent of the south. This test has its keys. */
  private AgentRegistered caller() {
    AgentRegistered south = cluster.south.registration();
    return new AgentRegistered(
        CALLER,
        south.region(),
        south.store(),
        ProgramRelease.CURRENT,
        south.blockEndpoint(),
        south.controlEndpoint(),
        Optional.empty(),
        registered.sha256(),
        Base64.getEncoder().encodeToString(GrantKeyPair.generate().publicKey()),
        signer.publicKey(),
        south.slots(),
        south.freeSlots(),
        false,
        south.storeFreeBytes(),
        south.storeTotalBytes(),
        south.sealEngine(),
        south.sealBytesPerSecond(),
        StoreStatus.directory("/store"),
        KeyProtection.DEFAULT,
        south.at(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Asks with a good ticket and a good signature, showing these certificates. */
  private HttpResponse<byte[]> ask(KeyManager... shown) throws Exception {
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(
                LeafCertificateChecker.pinned(
                    cluster.north.registration().certificateSha256(), shown))
            .build();
    HttpRequest request =
        FakeCoordinator.request(cluster.north, SourceControlPortClient.GRANTS_PATH, ticket)
            .header(
                SignedRequestFields.HEADER,
                signer.header(
                    new SignedRequestFields("POST", SourceControlPortClient.GRANTS_PATH, ticket)))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  private static void assertRefused(HttpResponse<byte[]> answer) {
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(new String(answer.body(), StandardCharsets.UTF_8))
        .contains("client certificate is not the one that the agent registered");
  }

  private HttpResponse<byte[]> manifest(String snapshot, String signedPath) throws Exception {
    String path = SourceControlPortClient.MANIFESTS_PATH + snapshot;
    SignedRequestFields fields =
        new SignedRequestFields(
            "GET", SourceControlPortClient.MANIFESTS_PATH + signedPath, pullTicket);
    return FakeCoordinator.call(
        cluster.north,
        FakeCoordinator.request(cluster.north, path, pullTicket)
            .header(SignedRequestFields.HEADER, signer.header(fields))
            .build());
  }

  @Test
  void aManifestNeedsATicketForItsSnapshotAndTheSignatureOfAnAgent() throws Exception {
    assertThat(manifest("s-source", "s-source").body())
        .isEqualTo(
            Files.readAllBytes(
                FakeCoordinator.manifest(cluster.north, new SnapshotId("s-source"))));
    assertThat(manifest("s-other", "s-other").statusCode()).isEqualTo(401);
    assertThat(manifest("s-source", "s-other").statusCode()).isEqualTo(401);
  }

  @Test
  void theRegisteredCertificateIsGranted() throws Exception {
    assertThat(ask(registered.keyManagers().getKeyManagers()).statusCode()).isEqualTo(200);
  }

  @Test
  void aSignatureWithoutACertificateIsRefused() throws Exception {
    assertRefused(ask());
  }

  @Test
  void aSignatureBesideAnotherCertificateIsRefused() throws Exception {
    TlsCertificate other = ClientCertificates.create(CALLER, Clock.systemUTC());

    assertRefused(ask(other.keyManagers().getKeyManagers()));
  }

  /** Checking its signature is work that the caller makes as large as he likes. */
  @Test
  void aLargeKeyIsNotLookedAt() throws Exception {
    KeyManager[] large = LargeKey.certificate(directory, CALLER.value()).getKeyManagers();

    assertThatThrownBy(() -> ask(large)).isInstanceOf(IOException.class);
    assertThat(ask(registered.keyManagers().getKeyManagers()).statusCode()).isEqualTo(200);
  }

  @Test
  void olderTlsIsNotSpoken() {
    Endpoint port = cluster.north.registration().controlEndpoint();
    assertThatThrownBy(
            () -> {
              try (SSLSocket socket =
                  (SSLSocket)
                      LeafCertificateChecker.pinned(
                              cluster.north.registration().certificateSha256())
                          .getSocketFactory()
                          .createSocket(port.host(), port.port())) {
                socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                socket.startHandshake();
              }
            })
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("protocol_version");
  }
}
