package io.sealift.system.cluster;

import static io.sealift.system.cluster.BranchHost.assertFails;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.nbd.NbdClient;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import io.sealift.testing.RequiresPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * One outage of a branch, in order: the link is up, the head office is off, the branch's agent
 * restarts, the head office withdraws rights, and the link returns. A VM reads all the time.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RequiresPrograms("qemu-img")
class SiteAloneIT {
  private static final String ALONE = "region south has been without the head office since 20";
  private static final String NO_IMAGE = "region south has no image";
  private static final String WRONG_KEY = "the access key is unknown or disabled";
  private static final String GIFT = "administrator/gift";
  private static final int BLOCKS = 8;
  private static final int PAGE = 4096;

  private final Path work;
  private final Branch branch;
  private final JvmCluster cluster;
  private final ClusterClient administrator;
  private final ClusterClient owner;
  private final Path first;
  private final Path second;
  private final Path other;
  private final String web;
  private final BranchHost host;
  private final BranchHost narrow;
  private final String oldDisk;
  private final SealiftProcess server;
  private final SocketChannel socket;
  private final NbdClient vm;
  private boolean hasHeadOffice = true;

  SiteAloneIT(@TempDir Path work) throws Exception {
    this.work = work;
    first = new TestDisk(61, 1, 1).write(work.resolve("first.raw"));
    second = new TestDisk(62, 1, BLOCKS).write(work.resolve("second.raw"));
    other = new TestDisk(63, 1, 1).write(work.resolve("other.raw"));
    branch = new Branch(work);
    cluster = branch.cluster();
    administrator = cluster.client();
    owner = administrator.as(administrator.createAccount("shop", "OPERATOR"));
    owner.output("key", "create", "prod", "--region", SOUTH);
    owner.importImage(SOUTH, "web", first);
    web = owner.importImage(SOUTH, "web", second);
    owner.importImage(SOUTH, "mail", first);
    owner.importImage(SOUTH, "mail", other, "--key", "prod");
    owner.importImage(NORTH, "far", other);
    administrator.importImage(SOUTH, "gift", other);
    administrator.importImage(SOUTH, "private", first);
    administrator.output("image", "share", "gift", "shop");
    host = branch.host("shop");
    narrow = branch.host("shop", "--image=web");
    oldDisk = host.createDisk("mail", "old");
    server = host.serve(work.resolve("nbd"));
    socket = SocketChannel.open(UnixDomainSocketAddress.of(work.resolve("nbd")));
    vm = NbdClient.open(socket, web + "/0");
  }

  @AfterAll
  void stop() throws IOException {
    try (branch;
        server;
        socket) {
      assertThat(server.err()).doesNotContain("Exception");
    }
  }

  private byte[] pageOf(int block) throws IOException {
    try (InputStream bytes = Files.newInputStream(second)) {
      bytes.skipNBytes((long) block * TestDisk.BLOCK_BYTES);
      return bytes.readNBytes(PAGE);
    }
  }

  private void assertReads(NbdClient reader, int block) throws IOException {
    byte[] read = new byte[PAGE];
    reader.read((long) block * TestDisk.BLOCK_BYTES, read, PAGE);
    assertThat(read).isEqualTo(pageOf(block));
  }

  /** Starts a new server, and reads from it. Returns its standard error. */
  private String assertServes(String name) throws Exception {
    Path file = work.resolve(name);
    try (SealiftProcess fresh = host.serve(file);
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
      NbdClient reader = NbdClient.open(channel, web + "/0");
      assertReads(reader, 0);
      assertReads(reader, BLOCKS - 1);
      return fresh.err();
    }
  }

  @Test
  @Order(1)
  void readsAndDiskKeysNeedNoCoordinatorAndAreInTheAgentsAuditLog() throws Exception {
    long before = branch.bytesOfHosts();

    assertThat(host.assertExports("web", second)).doesNotContain("warning");
    host.assertOpens(host.createDisk("web", "linked-up"), second);
    assertServes("up");
    assertReads(vm, 0);

    assertThat(branch.bytesOfHosts()).as("only the logins").isPositive().isEqualTo(before);
    assertThat(
            AuditRecords.of(cluster.audit(Role.agent(SOUTH).name()))
                .where(written -> written.at("/who/accessKeyId").asText().equals(host.key().id())))
        .allMatch(written -> written.at("/who/account").asText().equals("shop"))
        .extracting(written -> written.at("/what/action").asText())
        .contains("site:read", "POST /v1/site/disk-keys", "POST /v1/site/disk-keys/unwrap");
  }

  @Test
  @Order(2)
  void aSiteHasNoSecretAndNothingOfOtherSites() throws Exception {
    AccessKey northern = administrator.withPullKey("shop", NORTH).settings().accessKey();
    FileScan secrets = new FileScan();
    for (AccessKey key :
        List.of(host.key(), owner.settings().accessKey(), cluster.administratorKey())) {
      secrets.lookFor(key.secret().getBytes(UTF_8));
    }
    Path topic = Files.createDirectory(work.resolve("topic"));
    String view = cluster.records(Topics.DEFAULT.views(new RegionId(SOUTH))).json().toString();
    Files.writeString(topic.resolve("view.json"), view);
    Path state = cluster.store(SOUTH).resolve("agents");

    assertThat(view)
        .contains(host.key().id(), web)
        .doesNotContain(northern.id(), owner.images(NORTH).get(0), "sealedSecret");
    assertThat(secrets.find(topic)).isEmpty();
    assertThat(state.resolve("south-1.view").resolve("head")).exists();
    // The saved view is encrypted, so even an id is not found.
    assertThat(secrets.lookFor(host.key().id().getBytes(UTF_8)).find(state)).isEmpty();
  }

  @Test
  @Order(3)
  void withTheLinkUpARightEndsWhenTheCommandThatWithdrawsItReturns() throws Exception {
    BranchHost stolen = branch.host("shop");
    stolen.assertExports(GIFT, other);

    owner.output("key", "disable", "prod");
    assertFails(stolen.diskKey(oldDisk), "is disabled");
    assertFails(stolen.export("mail"), "disabled");
    owner.output("key", "enable", "prod");
    stolen.diskKey(oldDisk).succeeded();

    administrator.output("image", "unshare", "gift", "shop");
    assertFails(stolen.export(GIFT), "gift");
    administrator.output("image", "share", "gift", "shop");

    assertThat(administrator.run("account", "key-disable", "shop", stolen.key().id()).err())
        .doesNotContain("warning");
    assertFails(stolen.export("web"), WRONG_KEY);
    assertFails(stolen.diskKey(oldDisk), WRONG_KEY);
  }

  @Test
  @Order(4)
  void aVmDoesNotNoticeThatTheHeadOfficeIsOffButAnAccessKeyStillExpires() throws Exception {
    BranchHost brief = branch.host("shop", "--expires=25s");
    loseTheHeadOffice();
    brief.assertExports("web:1", first);

    assertReads(vm, 1);

    Awaitility.await("the expiry")
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() -> assertFails(brief.diskKey(oldDisk), "expired on"));
    assertReads(vm, BLOCKS - 1);
    assertThat(server.err()).doesNotContain("reads wait", "reads fail");
    branch.restartAgent();
    assertFails(brief.export("web:1"), "expired on");
    Awaitility.await("the running server warns")
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          assertReads(vm, 2);
          return server.err().contains(ALONE);
        });
  }

  /** An earlier test may have done it already. */
  private void loseTheHeadOffice() {
    if (hasHeadOffice) {
      branch.cutLink();
      cluster.stop(Role.COORDINATOR);
      hasHeadOffice = false;
    }
  }

  @Test
  @Order(5)
  void afterARestartWithoutTheLinkHostsExportAndStartTheirVms() throws Exception {
    loseTheHeadOffice();
    branch.restartAgent();

    assertThat(host.assertExports("web", second)).contains(ALONE);
    assertThat(host.diskKey(oldDisk).err()).contains(ALONE).hasLineCount(1);
    host.assertOpens(oldDisk, other);
    host.assertOpens(host.createDisk("web:1", "new", "--key", "prod"), first);
    assertThat(assertServes("alone")).contains(ALONE);
    assertReads(vm, 3);
  }

  @Test
  @Order(6)
  void listsShowTheSitesImages() {
    Terminal.Ended list = host.run("image", "list").succeeded();
    Terminal.Ended show = host.run("image", "show", "web", "--json");

    assertThat(list.out()).contains("web", "mail", GIFT).doesNotContain("far", "private");
    assertThat(show.json().path("imageId").asText()).isEqualTo(web);
    assertThat(List.of(list.err(), show.err())).allMatch(notes -> notes.contains(ALONE));
  }

  @Test
  @Order(7)
  void aHostThatIsAloneGetsOnlyWhatItCouldReadBefore() {
    host.assertExports(GIFT, other);
    narrow.assertExports("web:1", first);

    assertFails(host.export("administrator/private"), NO_IMAGE);
    assertFails(narrow.export("mail"), NO_IMAGE);
    assertFails(narrow.diskKey(oldDisk), "may only use web");
  }

  @Test
  @Order(8)
  void aCommandThatNeedsTheHeadOfficeSaysSoInOneLine() {
    Path file = work.resolve("linked.qcow2");
    String[] linked = {
      "disk", "create", "web", "-o", "" + file, "--linked", "" + work.resolve("nbd")
    };

    Terminal.Ended status = host.run("status");
    Terminal.Ended hold = host.run(linked);

    assertThat(status.exitCode()).isNotZero();
    assertThat(status.err()).contains("no cluster answers").hasLineCount(1);
    assertFails(hold, "a hold needs the head office");
    assertThat(file).doesNotExist();
  }

  @Test
  @Order(9)
  void theHeadOfficeNamesASiteThatHasNotAppliedAWithdrawal() throws Exception {
    cluster.start(Role.COORDINATOR);

    for (Terminal.Ended withdrawal :
        List.of(
            administrator.run("account", "key-disable", "shop", narrow.key().id()),
            administrator.run("image", "unshare", "gift", "shop"),
            owner.run("image", "rollback", "web:2"),
            owner.run("key", "disable", "prod"))) {
      assertThat(withdrawal.succeeded().err()).contains("warning: site south");
    }

    narrow.assertExports("web", second);
    host.diskKey(oldDisk).succeeded();
  }

  @Test
  @Order(10)
  void whenTheLinkReturnsTheSiteCatchesUp() throws Exception {
    branch.restoreLink();

    branch.awaitCaughtUp();
    assertThat(host.assertExports("web", first)).doesNotContain(ALONE);
    assertFails(narrow.export("web"), WRONG_KEY);
    assertFails(host.export(GIFT), "gift");
    assertFails(host.diskKey(oldDisk), "is disabled");
    assertReads(vm, 4);
  }

  @Test
  @Order(11)
  void aReleaseThatTheSiteHasMissedArrives() throws Exception {
    branch.cutLink();
    branch.restartAgent();
    owner.output("image", "release", "web:2");
    host.assertExports("web", first);

    branch.restoreLink();

    branch.awaitCaughtUp();
    host.assertExports("web", second);
  }

  @Test
  @Order(12)
  void theRemovalOfTheRegionLocksNoVm() throws Exception {
    String disk = host.createDisk("web", "kept");

    Terminal.Ended removal = administrator.run("region", "remove", SOUTH, "--force").succeeded();

    assertThat(removal.err()).contains("its VMs still start", "destroys the disks");
    Awaitility.await("the agent learns of the removal")
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> !cluster.isReady(SOUTH, 1));
    host.assertOpens(disk, second);
    assertReads(vm, 5);

    branch.restartAgent();

    host.assertOpens(disk, second);
    host.assertExports("web", second);
    assertReads(vm, 6);
  }
}
