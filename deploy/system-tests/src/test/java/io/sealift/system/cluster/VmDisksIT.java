package io.sealift.system.cluster;

import static io.sealift.system.cluster.ClusterClient.object;
import static io.sealift.system.cluster.ClusterClient.run;
import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.command.version.ImageDelete;
import io.sealift.cli.command.vm.DiskCreate;
import io.sealift.cli.command.vm.DiskDetach;
import io.sealift.cli.command.vm.DiskHold;
import io.sealift.cli.command.vm.DiskKeyCommand;
import io.sealift.cli.command.vm.DiskShow;
import io.sealift.client.ClientSettings;
import io.sealift.client.remote.RemoteImages;
import io.sealift.client.serve.NbdDisks;
import io.sealift.disk.nbd.NbdServer;
import io.sealift.signature.AccessKey;
import io.sealift.system.cluster.ClusterClient.Run;
import io.sealift.system.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The {@code disk} commands with a pull key, and with a real {@code qemu-img}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf("io.sealift.disk.image.QemuImg#available")
class VmDisksIT {
  private static final String TEXT = "a text of the image\n";
  private static final String COMPARE = "compare driver=raw,file.filename=";

  private final Path work;
  private final Path raw;
  private final TestCluster cluster;
  private final ClusterClient owner;
  private final Map<String, String> host;
  private final String socket;
  private final RemoteImages served;
  private final NbdServer server;

  VmDisksIT(@TempDir Path work) throws Exception {
    this.work = work;
    raw =
        Files.writeString(
            work.resolve("disk.raw"),
            TEXT.repeat(204_800) + "\0".repeat(20 << 20) + "last".repeat(128));
    cluster = TestCluster.start(work.resolve("cluster"));
    owner = cluster.client();
    JsonNode key =
        owner.post(
            "/v1/accounts/administrator/keys",
            object().put("allow", "PULL").set("regions", object().arrayNode().add(SOUTH)));
    ClusterClient pull =
        client(
            new AccessKey(key.path("accessKeyId").asText(), key.path("accessKeySecret").asText()));
    host = pull.environment();
    socket = file("nbd");
    served =
        new RemoteImages(
            pull.rest(), SOUTH, image -> !image.path("name").asText().equals("hidden"), line -> {});
    server = NbdServer.start(Path.of(socket), Optional.empty(), new NbdDisks(served));
  }

  @AfterAll
  void stop() {
    try (cluster;
        served) {
      server.close();
    }
  }

  private ClusterClient client(AccessKey key) {
    return new ClusterClient(new ClientSettings(cluster.endpoint(), key));
  }

  private String file(String name) {
    return work.resolve(name).toString();
  }

  private void qemuImg(String disk, String action) throws Exception {
    Shell.run(
        Map.of("KEY", run(new DiskKeyCommand(host), disk)),
        "bash",
        "-c",
        "printf %%s $KEY | qemu-img %s --object secret,id=k,file=/dev/stdin --image-opts driver=qcow2,encrypt.key-secret=k,file.filename=%s"
            .formatted(action, disk));
  }

  private JsonNode holds(String image) {
    return owner.get("/v1/images/" + image).path("holds");
  }

  private static void assertRefused(String reason, Object command, String... arguments) {
    Run refused = Run.of(command, arguments);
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
        "no multiple of 512", new DiskCreate(host), "web", "-o", disk, "--linked", socket);
    String printed = run(new DiskCreate(host), "web", "-o", disk);
    assertRefused("exists", new DiskCreate(host), "web", "-o", disk);

    run(new ImageDelete(owner.environment()), "web");
    owner.awaitOperation(owner.post("/v1/keys/%s/rotate".formatted(key)));

    qemuImg(disk, COMPARE + raw);
    qemuImg(file("web-disk1.qcow2"), COMPARE + data);
    assertThat(Files.size(Path.of(disk))).isLessThan(Files.size(raw) / 2);
    assertThat(Shell.exitCode("grep", "-qF", TEXT.strip(), disk)).isOne();
    String passphrase = run(new DiskKeyCommand(host), disk);
    assertThat(printed + Files.readString(Path.of(disk + ".key"))).doesNotContain(passphrase);
    assertThat(Shell.exitCode("grep", "-rqF", "--exclude=*index", passphrase, file("cluster")))
        .isNotZero();
    owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
    assertRefused("is disabled", new DiskKeyCommand(host), disk);
  }

  @Test
  void aLinkedDiskReadsARunningCopyAndTheCopyThatReplacesIt() throws Exception {
    String source = owner.importImage(NORTH, "early", raw);
    String key = owner.createKey(SOUTH);
    String job =
        owner.submit(
            ClusterClient.withEncrypted(ClusterClient.copy(source, NORTH), SOUTH, key)
                .put("maxBytesPerSecond", 64 << 10));
    String disk = file("early.qcow2");
    run(new DiskCreate(host), "early:1", "-o", disk, "--linked", socket);
    qemuImg(disk, COMPARE + raw);

    owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
    owner.awaitState(job, SOUTH, "CREATE_FAILED");
    owner.awaitOperation(owner.post("/v1/keys/%s/enable".formatted(key)));
    owner.awaitSucceeded(owner.submit(ClusterClient.copy(source, NORTH, SOUTH)));

    assertRefused("early.qcow2", new ImageDelete(owner.environment()), "early");
    assertRefused("still has a backing file", new DiskDetach(host), disk);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> qemuImg(disk, "rebase -b ''"));
    run(new DiskDetach(host), disk);
    run(new ImageDelete(owner.environment()), "early");
    qemuImg(disk, COMPARE + raw);
  }

  @Test
  void theHoldsOfMovedAndDeletedDisksCanBeRemoved() throws Exception {
    String image = owner.importImage(SOUTH, "moved", raw);
    run(new DiskCreate(host), "moved", "-o", file("old.qcow2"), "--linked", socket, "--plain");
    String old = holds(image).at("/0/holdId").asText();
    String disk = Files.move(work.resolve("old.qcow2"), work.resolve("new.qcow2")).toString();
    Files.move(work.resolve("old.qcow2.key"), work.resolve("new.qcow2.key"));
    assertRefused("--hold " + old, new DiskDetach(host), disk, "--force");

    run(new DiskHold(host), disk);
    run(new DiskDetach(host), "--image", image, "--hold", old);
    assertThat(holds(image)).hasSize(1);
    Files.delete(Path.of(disk));
    assertRefused("add --force", new DiskDetach(host), disk);
    run(new DiskDetach(host), disk, "--force");

    assertThat(holds(image)).isEmpty();
  }

  @Test
  void aLinkedDiskMovesToANewCopyButNeverToAnotherImport() throws Exception {
    String source = owner.importImage(NORTH, "again", raw);
    owner.awaitSucceeded(owner.submit(ClusterClient.copy(source, NORTH, SOUTH)));
    String disk = file("again.qcow2");
    String printed = run(new DiskCreate(host), "again", "-o", disk, "--linked", socket, "--json");
    assertThat(run(new DiskShow(host), disk, "--json").replace("show disk", "create disk"))
        .isEqualTo(printed);
    run(new ImageDelete(owner.environment()), "again:1", "--region", SOUTH, "--force");
    assertRefused(
        "image copy again:1 --to south",
        new DiskHold(owner.environment()),
        disk,
        "--linked",
        socket);
    String job = owner.submit(ClusterClient.copy(source, NORTH, SOUTH));

    run(new DiskHold(host), disk, "--linked", socket);

    qemuImg(disk, COMPARE + raw);
    assertThat(holds(owner.imageOf(job, SOUTH))).hasSize(1);
    owner.importImage(SOUTH, "other", raw);
    Path keyFile = Path.of(disk + ".key");
    Files.writeString(keyFile, Files.readString(keyFile).replace("again:1", "other:1"));
    assertRefused("another import", new DiskHold(host), disk, "--linked", socket);
  }

  @Test
  void aPlainDiskHasNoPassphrase() throws Exception {
    owner.importImage(SOUTH, "plain", raw);
    String disk = file("plain.qcow2");

    run(new DiskCreate(host), "plain", "-o", disk, "--plain");

    assertThat(Shell.exitCode("qemu-img", "compare", "-F", "qcow2", raw.toString(), disk)).isZero();
    assertRefused("--plain", new DiskKeyCommand(host), disk);
  }

  @Test
  void aWrongSocketOrADamagedBlockLeavesNothing(@TempDir Path empty) throws Exception {
    String image = owner.importImage(SOUTH, "hidden", raw);
    String disk = empty.resolve("vm.qcow2").toString();
    assertRefused(
        "does not serve hidden:1", new DiskCreate(host), "hidden", "-o", disk, "--linked", socket);
    SnapshotFiles files =
        cluster.files(SOUTH, owner.get("/v1/images/" + image).at("/disks/0/snapshotId").asText());
    CorruptSourceIT.harm(files.directory().resolve(files.segments().keySet().iterator().next()));

    assertThat(Run.of(new DiskCreate(host), "hidden", "-o", disk).err())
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

    assertRefused("512", new DiskCreate(host), "deep", "-o", disk, "--linked", socket, "--plain");

    assertThat(directory).isEmptyDirectory();
    assertThat(holds(image)).isEmpty();
  }

  @Test
  void theDiskOfASharedImageHasTheReceiversKeyAndNoHold() throws Exception {
    String key = owner.createKey(SOUTH);
    String image = owner.importImage(SOUTH, "lent", raw, "--key", key);
    Map<String, String> guest = client(owner.createAccount("guest", "VIEWER")).environment();
    owner.post(
        "/v1/shares",
        object().put("image", "lent").set("addAccounts", object().arrayNode().add("guest")));
    String disk = file("lent.qcow2");
    assertRefused("--key", new DiskCreate(guest), image, "-o", disk);
    assertRefused("there is no key", new DiskCreate(guest), image, "-o", disk, "--key", key);

    Run created =
        Run.of(new DiskCreate(guest), image, "-o", disk, "--key", "service", "--linked", socket);

    assertThat(created.err()).contains("key service", "cannot be held");
    run(new ImageDelete(owner.environment()), "lent");
    assertThat(run(new DiskKeyCommand(guest), disk)).hasSize(44);
    assertRefused("another account", new DiskKeyCommand(host), disk);
  }
}
