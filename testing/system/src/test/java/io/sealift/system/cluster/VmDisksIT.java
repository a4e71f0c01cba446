package io.sealift.system.cluster;

import static io.sealift.system.cluster.ClusterClient.object;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.nbd.NbdServer;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.client.report.UserMessages;
import io.sealift.client.serve.ImageNbdExports;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import io.sealift.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code disk} commands with a pull key, and with a real {@code qemu-img}. */
@OnSharedCluster
@RequiresPrograms("qemu-img")
@Tag("gate")
class VmDisksIT {
  private static final String TEXT = "a text of the image\n";
  private static final String COMPARE = "compare driver=raw,file.filename=";

  private final Path work;
  private final Path raw;
  private final SharedCluster cluster;
  private final ClusterClient owner;
  private final ClusterClient host;
  private final String socket;
  private final RemoteImagePool served;
  private final NbdServer server;

  VmDisksIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    this.work = work;
    raw =
        Files.writeString(
            work.resolve("disk.raw"),
            TEXT.repeat(204_800) + "\0".repeat(20 << 20) + "last".repeat(128));
    this.cluster = cluster;
    owner = cluster.client();
    host = owner.withPullKey(cluster.account(), SOUTH);
    socket = file("nbd");
    served =
        new RemoteImagePool(
            new SiteRequestRouter(host.rest(), Map.of(), UserMessages.to(line -> {})),
            SOUTH,
            image -> !image.name().equals("hidden"),
            UserMessages.to(line -> {}));
    server = NbdServer.start(Path.of(socket), Optional.empty(), new ImageNbdExports(served));
  }

  @AfterAll
  void stop() {
    try (served) {
      server.close();
    }
  }

  private String file(String name) {
    return work.resolve(name).toString();
  }

  private void qemuImg(String disk, String action) throws Exception {
    Shell.run(
        Map.of("KEY", host.output("disk", "key", disk)),
        "bash",
        "-c",
        "printf %%s $KEY | qemu-img %s --object secret,id=k,file=/dev/stdin --image-opts driver=qcow2,encrypt.key-secret=k,file.filename=%s"
            .formatted(action, disk));
  }

  /** A disk of the usual size, with bytes that no other image has. */
  private Path ownDisk(String name) throws IOException {
    return Files.writeString(
        work.resolve(name + ".raw"), name + Files.readString(raw).substring(name.length()));
  }

  private JsonNode holds(String image) {
    return owner.get("/v1/images/" + image).path("holds");
  }

  private static void assertRefused(String reason, ClusterClient user, String... arguments) {
    Terminal.Ended refused = user.run(arguments);
    assertThat(refused.err()).contains(reason);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.exitCode()).isIn(3, 4);
  }

  @Test
  void disksOutliveTheirImageAndARotationButNeedAnEnabledKey() throws Exception {
    String key = owner.createKey(SOUTH);
    Path data = Files.writeString(work.resolve("data.raw"), "data".repeat(1000));
    owner.importImage(SOUTH, "web", raw, "--key", key, "--data-disk", data.toString());
    String disk = file("web.qcow2");
    assertRefused(
        "no multiple of 512", host, "disk", "create", "web", "-o", disk, "--linked", socket);
    String printed = host.output("disk", "create", "web", "-o", disk);
    assertRefused("exists", host, "disk", "create", "web", "-o", disk);

    owner.output("image", "delete", "web");
    owner.awaitOperation(owner.post("/v1/keys/%s/rotate".formatted(key)));

    qemuImg(disk, COMPARE + raw);
    qemuImg(file("web-disk1.qcow2"), COMPARE + data);
    assertThat(Files.size(Path.of(disk))).isLessThan(Files.size(raw) / 2);
    assertThat(Shell.exitCode("grep", "-qF", TEXT.strip(), disk)).isOne();
    String passphrase = host.output("disk", "key", disk);
    assertThat(printed + Files.readString(Path.of(disk + ".key"))).doesNotContain(passphrase);
    assertThat(
            Shell.exitCode(
                "grep", "-rqF", "--exclude=*index", passphrase, cluster.directory().toString()))
        .isNotZero();
    owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
    assertRefused("is disabled", host, "disk", "key", disk);
  }

  @Test
  void aLinkedDiskReadsARunningCopyAndTheCopyThatReplacesIt() throws Exception {
    // Compressed, the text would be copied in seconds.
    String source = owner.importImage(NORTH, "early", raw, "--transfer=full");
    String key = owner.createKey(SOUTH);
    String job =
        owner.submit(
            ClusterClient.withEncrypted(ClusterClient.copy(source, NORTH), SOUTH, key)
                .put("transfer", "full")
                .put("maxBytesPerSecond", 64 << 10));
    String disk = file("early.qcow2");
    host.output("disk", "create", "early:1", "-o", disk, "--linked", socket);
    qemuImg(disk, COMPARE + raw);

    owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
    owner.awaitState(job, SOUTH, "CREATE_FAILED");
    owner.awaitOperation(owner.post("/v1/keys/%s/enable".formatted(key)));
    owner.awaitSucceeded(owner.submit(ClusterClient.copy(source, NORTH, SOUTH)));

    assertRefused("early.qcow2", owner, "image", "delete", "early");
    assertRefused("still has a backing file", host, "disk", "detach", disk);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> qemuImg(disk, "rebase -b ''"));
    host.output("disk", "detach", disk);
    owner.output("image", "delete", "early");
    qemuImg(disk, COMPARE + raw);
  }

  @Test
  void theHoldsOfMovedAndDeletedDisksCanBeRemoved() throws Exception {
    String image = owner.importImage(SOUTH, "moved", raw);
    host.output("disk", "create", "moved", "-o", file("old.qcow2"), "--linked", socket, "--plain");
    String old = holds(image).at("/0/holdId").asText();
    String disk = Files.move(work.resolve("old.qcow2"), work.resolve("new.qcow2")).toString();
    Files.move(work.resolve("old.qcow2.key"), work.resolve("new.qcow2.key"));
    assertRefused("--hold " + old, host, "disk", "detach", disk, "--force");

    host.output("disk", "hold", disk);
    host.output("disk", "detach", "--image", image, "--hold", old);
    assertThat(holds(image)).hasSize(1);
    Files.delete(Path.of(disk));
    assertRefused("add --force", host, "disk", "detach", disk);
    host.output("disk", "detach", disk, "--force");

    assertThat(holds(image)).isEmpty();
  }

  @Test
  void aLinkedDiskMovesToANewCopyButNeverToOtherBytes() throws Exception {
    String source = owner.importImage(NORTH, "again", raw);
    owner.awaitSucceeded(owner.submit(ClusterClient.copy(source, NORTH, SOUTH)));
    String disk = file("again.qcow2");
    String printed =
        host.output("disk", "create", "again", "-o", disk, "--linked", socket, "--json");
    assertThat(host.output("disk", "show", disk, "--json").replace("show disk", "create disk"))
        .isEqualTo(printed);
    owner.output("image", "delete", "again:1", "--region", SOUTH, "--force");
    assertRefused("image copy again:1 --to south", owner, "disk", "hold", disk, "--linked", socket);
    String job = owner.submit(ClusterClient.copy(source, NORTH, SOUTH));

    host.output("disk", "hold", disk, "--linked", socket);

    qemuImg(disk, COMPARE + raw);
    assertThat(holds(owner.imageOf(job, SOUTH))).hasSize(1);
    owner.importImage(SOUTH, "other", ownDisk("other"));
    Path keyFile = Path.of(disk + ".key");
    Files.writeString(keyFile, Files.readString(keyFile).replace("again:1", "other:1"));
    assertRefused("other bytes", host, "disk", "hold", disk, "--linked", socket);
  }

  @Test
  void aBackupOfTheDiskAloneCanBeOpened() throws Exception {
    owner.importImage(SOUTH, "alone", raw);
    host.output("disk", "create", "alone", "-o", file("alone.qcow2"));

    Path backup = Files.copy(work.resolve("alone.qcow2"), work.resolve("backup.qcow2"));

    qemuImg(backup.toString(), COMPARE + raw);
  }

  @Test
  void aPlainDiskHasNoPassphrase() throws Exception {
    owner.importImage(SOUTH, "plain", raw);
    String disk = file("plain.qcow2");

    host.output("disk", "create", "plain", "-o", disk, "--plain");

    assertThat(Shell.exitCode("qemu-img", "compare", "-F", "qcow2", raw.toString(), disk)).isZero();
    assertRefused("--plain", host, "disk", "key", disk);
  }

  @Test
  void aWrongSocketOrADamagedBlockLeavesNothing(@TempDir Path empty) throws Exception {
    String image = owner.importImage(SOUTH, "hidden", ownDisk("hidden"));
    String disk = empty.resolve("vm.qcow2").toString();
    assertRefused(
        "does not serve hidden:1",
        host,
        "disk",
        "create",
        "hidden",
        "-o",
        disk,
        "--linked",
        socket);
    SnapshotFiles files =
        cluster.files(SOUTH, owner.get("/v1/images/" + image).at("/disks/0/snapshotId").asText());
    SegmentFile.harmFirstBlock(files.firstSegment());

    assertThat(host.run("disk", "create", "hidden", "-o", disk).err())
        .contains("cannot read hidden:1");

    assertThat(empty).isEmptyDirectory();
    assertThat(holds(image)).isEmpty();
  }

  @Test
  void aRefusedSecondHoldRemovesTheFirstOne() throws Exception {
    String image = owner.importImage(SOUTH, "deep", raw, "--data-disk", raw.toString());
    Path directory =
        Files.createDirectories(work.resolve(("d".repeat(150) + "/").repeat(2))).toRealPath();
    // Only the path of the first disk is short enough for a hold.
    String disk = (directory + "/" + "v".repeat(512)).substring(0, 506) + ".qcow2";

    assertRefused("512", host, "disk", "create", "deep", "-o", disk, "--linked", socket, "--plain");

    assertThat(directory).isEmptyDirectory();
    assertThat(holds(image)).isEmpty();
  }

  @Test
  void theDiskOfASharedImageHasTheReceiversKeyAndNoHold() throws Exception {
    String key = owner.createKey(SOUTH);
    String image = owner.importImage(SOUTH, "lent", raw, "--key", key);
    ClusterClient guest = owner.as(owner.createAccount("guest", "VIEWER"));
    owner.post(
        "/v1/shares",
        object().put("image", "lent").set("addAccounts", object().arrayNode().add("guest")));
    String disk = file("lent.qcow2");
    assertRefused("--key", guest, "disk", "create", image, "-o", disk);
    assertRefused("there is no key", guest, "disk", "create", image, "-o", disk, "--key", key);

    Terminal.Ended created =
        guest.run("disk", "create", image, "-o", disk, "--key", "service", "--linked", socket);

    assertThat(created.err()).contains("key 'service'", "cannot be held");
    owner.output("image", "delete", "lent");
    assertThat(guest.output("disk", "key", disk)).hasSize(44);
    assertRefused("another account", host, "disk", "key", disk);
  }
}
