package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.SimulatedImages;
import io.sealift.system.simulation.network.SiteCalls;
import io.sealift.system.simulation.office.SimulatedHeadOffice;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;

/**
 * A cluster of three sites, and the steps that stories about copies share. Each test starts the
 * cluster itself.
 */
@Tag("gate")
abstract class CopyScenario {
  static final int BLOCK = 512 << 10;
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  final SimulatedCluster cluster =
      new SimulatedCluster(Long.getLong("sealift.simulation.seed", 1), "north", "south", "west");
  final SimulatedHeadOffice office = cluster.office();
  final SimulatedImages images = new SimulatedImages(cluster);
  final SimulatedSite north = cluster.site("north");
  final SimulatedSite south = cluster.site("south");
  final SimulatedSite west = cluster.site("west");
  private int requests;

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  byte[] randomDisk(int bytes) {
    byte[] disk = new byte[bytes];
    cluster.simulation().random().nextBytes(disk);
    return disk;
  }

  /** Changes one byte of each block, so that only a patch can save traffic. */
  static byte[] nextVersion(byte[] older) {
    byte[] disk = older.clone();
    for (int at = 0; at < disk.length; at += BLOCK) {
      disk[at]++;
    }
    return disk;
  }

  ImageId importImage(SimulatedSite site, String name, byte[] disk) throws Exception {
    return awaitImage(images.importDisk(name, site.region(), disk).jobId());
  }

  CopyRequest request(ImageId image, SimulatedSite... targets) {
    return CopyRequest.of(
            "copy-" + ++requests,
            image(image).region().value(),
            Stream.of(targets).map(site -> CopyTargetRequest.to(site.region())).toList())
        .imageId(Optional.of(image.value()))
        .build();
  }

  CopyJobId submit(CopyRequest request) throws Exception {
    return office.call(JobApi.CREATE_JOB, request).jobId();
  }

  ImageId copy(ImageId image, SimulatedSite target) throws Exception {
    return awaitImage(submit(request(image, target)));
  }

  <A> A get(ApiRoute<?, A> route) {
    return Assertions.assertDoesNotThrow(() -> office.call(route));
  }

  JobJson job(CopyJobId id) {
    return get(JobApi.GET_JOB.of(id.value()));
  }

  TargetJson target(CopyJobId id) {
    return job(id).targets().get(0);
  }

  ImageJson image(ImageId id) {
    return get(ImageApi.GET_IMAGE.of(id.value()));
  }

  void await(String what, BooleanSupplier condition) {
    cluster.await(what, condition, TIMEOUT);
  }

  JobJson awaitEnd(CopyJobId id) {
    await("the job ends", () -> job(id).finishedAt().isPresent());
    return job(id);
  }

  /** Waits until the job has succeeded, and returns the image of its first target. */
  ImageId awaitImage(CopyJobId id) {
    JobJson job = awaitEnd(id);
    assertThat(job.state().name()).as("%s", job).isEqualTo("SUCCEEDED");
    return job.targets().get(0).imageId().orElseThrow();
  }

  void awaitStatus(ImageId id, ImageStatus status) {
    await("the image is " + status, () -> image(id).status() == status);
  }

  void assertContent(ImageId id, byte[] disk) throws IOException {
    assertThat(Arrays.mismatch(images.readDisk(image(id).region(), id), disk))
        .as("the first wrong byte")
        .isEqualTo(-1);
  }

  Path directory(ImageId id) {
    ImageJson image = image(id);
    return images.directory(image.region(), image.disks().get(0).snapshotId());
  }

  static List<Path> segments(Path directory) {
    return FileTree.files(directory)
        .filter(file -> file.toString().contains(".seg"))
        .sorted()
        .toList();
  }

  long bytes(SimulatedSite from, SimulatedSite to) {
    return cluster.network().bytes(from.machine(), to.machine());
  }

  static double gauge(SimulatedSite site, String name) {
    return site.agents().get(0).meters().get(name).gauge().value();
  }

  AccessKey newKey(KeyPermission allow, Optional<Integer> expiresInSeconds) throws Exception {
    var request =
        new AccountApi.AccessKeyRequest(
            Optional.of(allow),
            Optional.empty(),
            Optional.empty(),
            expiresInSeconds,
            Optional.empty(),
            false);
    var made = office.call(AccountApi.CREATE_ACCESS_KEY.of("administrator"), request);
    return new AccessKey(made.accessKeyId(), made.accessKeySecret());
  }

  void disable(AccessKey key) throws Exception {
    office.call(
        AccountApi.DISABLE_ACCESS_KEY.of("administrator", key.id()),
        new AccountApi.DisableRequest(Optional.empty()));
  }

  SiteCalls hostAt(SimulatedSite site) {
    return new SiteCalls(
        cluster.network(), cluster.simulation().start(site.machine(), "host"), site.machine());
  }

  void awaitProblem(String words) {
    await(words, () -> office.problems().toString().contains(words));
  }
}
