package io.sealift.system.cluster;

import static io.sealift.system.cluster.BranchHost.assertFails;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.nbd.NbdClient;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.TextSigner;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.SshKeygen;
import io.sealift.system.process.Terminal;
import io.sealift.testing.RequiresPrograms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An attacker has the head office: the administrator's key, {@code secrets.key}, and Kafka. The
 * site and its host are honest. The host's program keeps each disk that it would boot.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RequiresPrograms("qemu-img")
class HostileOfficeIT {
  private static final JsonMessageCodec<SiteMessage> VIEWS = JsonMessageCodec.of(SiteMessage.class);
  private static final String TOPIC = Topics.DEFAULT.views(new RegionId(SOUTH));

  private final Path work;
  private final Branch branch;
  private final JvmCluster cluster;
  private final BranchHost host;
  private final Path genuine;
  private final Path backdoor;
  private final String trust;
  private final String digest;
  private final List<SiteMessage> honestView = new ArrayList<>();
  private int forgeries;

  HostileOfficeIT(@TempDir Path work) throws Exception {
    this.work = work;
    SshKeygen.createKey(work.resolve("ci"));
    SshKeygen.createKey(work.resolve("attacker"));
    Files.writeString(
        work.resolve("hook"),
        "#!/bin/sh\necho $SEALIFT_VERSION >>%1$s/booted\ncp \"$SEALIFT_DISK\" %1$s/booted.qcow2\n"
            .formatted(work));
    Shell.run("chmod", "+x", work.resolve("hook").toString());
    trust = "--trust=" + work.resolve("ci.pub");
    genuine = new TestDisk(81, 1, 2).write(work.resolve("genuine.raw"));
    backdoor = new TestDisk(82, 1, 2).write(work.resolve("backdoor.raw"));
    branch = new Branch(work);
    cluster = branch.cluster();
    String image =
        cluster.client().importImage(SOUTH, "web", genuine, "--sign=" + work.resolve("ci"));
    digest = cluster.client().get("/v1/images/" + image).path("digest").asText();
    host = branch.host("administrator");
  }

  @AfterAll
  void stop() {
    branch.close();
  }

  private Terminal.Ended follow() {
    return host.run(
        "image",
        "follow",
        "web",
        "--region=south",
        "--once",
        "--run=" + work.resolve("hook"),
        trust);
  }

  private void assertBootedOnlyTheGenuineVersion() {
    assertThat(work.resolve("booted")).hasContent("1");
    Shell.run("qemu-img", "compare", work.resolve("booted.qcow2").toString(), genuine.toString());
  }

  @Test
  @Order(1)
  void aHostTakesWhatThePublisherHasSignedAndALinkedDiskNamesItsBytes() throws IOException {
    follow().succeeded();
    Path socket = work.resolve("nbd");
    try (SealiftProcess server = host.serve(socket)) {
      String disk = host.createDisk("web", "linked", "--plain", "--linked=" + socket, trust);
      Shell.run("qemu-img", "compare", disk, genuine.toString());
      String export = cluster.client().images(SOUTH).get(0) + "/0/";

      assertThat(Files.readString(Path.of(disk), StandardCharsets.ISO_8859_1))
          .contains(export + "sld1-");
      assertThatThrownBy(() -> open(socket, export + ClusterClient.ANY_DIGEST))
          .isInstanceOf(IOException.class);
      assertThat(server.err()).doesNotContain("Exception");
    }

    assertBootedOnlyTheGenuineVersion();
  }

  private static void open(Path socket, String export) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      NbdClient.open(channel, export).disconnect();
    }
  }

  @Test
  @Order(2)
  void theAdministratorsKeyPublishesNothingThatTheHostBoots() {
    cluster.client().importImage(SOUTH, "web", backdoor, "--sign=" + work.resolve("attacker"));

    assertFails(follow(), "has signed web:2: it is signed only by SHA256:");
    assertFails(
        host.run("disk", "create", "web", "-o", work + "/vm.qcow2", trust), "has signed web:2");
    assertThat(cluster.client().output("image", "list", "web"))
        .containsPattern("has web:1: .*has signed web:2");
    assertBootedOnlyTheGenuineVersion();
  }

  /**
   * The entry of the backdoor gets these fields of the genuine version, and a coordinator's
   * signature.
   */
  @ParameterizedTest
  @Order(3)
  @ValueSource(
      strings = {
        "digest",
        "signatures",
        "digest,signatures",
        "version,signatures",
        "version,digest,signatures"
      })
  void aForgedViewGivesNoOtherBytes(String fields) throws Exception {
    if (honestView.isEmpty()) {
      branch.awaitCaughtUp();
      cluster.stop(Role.COORDINATOR);
      for (var record : cluster.records(TOPIC).records()) {
        honestView.add(VIEWS.decode(record.value()));
      }
    }
    // Without its present template, the host cannot find that it has nothing to do.
    Directories.delete(host.home().resolve("sealift/follow"));

    forge(List.of(fields.split(",", -1)));

    assertThat(host.export("web@" + digest).exitCode()).isNotZero();
    assertThat(
            host.run("image", "export", "web", trust, "--output=" + work.resolve("out.raw")).err())
        .containsPattern("do not have the digest|does not fit it");
    assertThat(follow().err()).containsPattern("do not have the digest|does not fit it");
    assertThat(List.of(host.home().resolve("exported.raw"), work.resolve("out.raw")))
        .noneMatch(Files::exists);
    assertBootedOnlyTheGenuineVersion();
  }

  /** Sends a view without the genuine version, and returns when the site serves it. */
  private void forge(List<String> fields) throws Exception {
    String mark = "forgery-" + ++forgeries;
    ViewHead head = only(ViewHead.class).reduce((earlier, later) -> later).orElseThrow();
    List<ViewPage> pages =
        only(ViewPage.class)
            .filter(page -> page.id().equals(head.pages().get(page.number())))
            .distinct()
            .toList();
    ObjectNode real = entry(pages, 1);
    ObjectNode forged = entry(pages, 2);
    fields.forEach(field -> forged.withObject("/image").set(field, real.path("image").get(field)));
    forged.withObject("/image").put("label", mark);
    TextSigner signer =
        SecretSealer.open(cluster.directory().resolve("coordinator/secrets.key")).signer();
    SignedImage signed =
        new SignedImage(forged.toString(), signer.sign("sealift/1/site-image", forged.toString()));
    Map<Integer, String> ids = new TreeMap<>();
    List<SiteMessage> view = new ArrayList<>();
    for (ViewPage page : pages) {
      List<ImageWithReaders> images =
          page.images().stream()
              .filter(old -> old.image().text().contains(forged.at("/image/imageId").asText()))
              .map(old -> new ImageWithReaders(old.readers(), signed))
              .toList();
      ids.put(page.number(), mark + "-" + page.number());
      view.add(
          new ViewPage(
              page.number(), mark + "-" + page.number(), page.accessKeys(), page.keys(), images));
    }
    view.add(new ViewHead(head.state(), head.earlier(), mark, ids, head.maxOfflineSeconds()));
    try (var producer =
        new KafkaProducer<>(
            KafkaSettings.of(cluster.kafkaServers()).producer(),
            new StringSerializer(),
            new ByteArraySerializer())) {
      for (SiteMessage message : view) {
        producer.send(new ProducerRecord<>(TOPIC, message.key(), VIEWS.encode(message))).get();
      }
    }
    Awaitility.await(mark)
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> host.run("image", "show", "web", "--region=south").out().contains(mark));
  }

  private <T> Stream<T> only(Class<T> type) {
    return honestView.stream().filter(type::isInstance).map(type::cast);
  }

  private static ObjectNode entry(List<ViewPage> pages, int version) {
    return pages.stream()
        .flatMap(page -> page.images().stream())
        .map(each -> (ObjectNode) parse(each.image().text()))
        .filter(entry -> entry.at("/image/version").asInt() == version)
        .findFirst()
        .orElseThrow();
  }

  private static JsonNode parse(String json) {
    try {
      return StrictJson.mapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
