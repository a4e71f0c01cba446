package io.sealift.system.cluster;

import static io.sealift.system.cluster.EcsUser.assertRefused;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.aliyun.ecs20140526.Client;
import com.aliyun.ecs20140526.models.CancelCopyImageRequest;
import com.aliyun.ecs20140526.models.CopySnapshotRequest;
import com.aliyun.ecs20140526.models.CreateImageRequest;
import com.aliyun.ecs20140526.models.CreateSnapshotRequest;
import com.aliyun.ecs20140526.models.DescribeImagesResponseBody.DescribeImagesResponseBodyImagesImage;
import com.aliyun.ecs20140526.models.DescribeSnapshotsResponseBody.DescribeSnapshotsResponseBodySnapshotsSnapshot;
import com.aliyun.ecs20140526.models.ExportImageRequest;
import com.aliyun.ecs20140526.models.ImportImageRequest;
import com.aliyun.tea.TeaException;
import com.aliyuncs.exceptions.ClientException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Images that are made of snapshots, and copied as stacks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotSdkIT {
  private static final TestDisk DISK = new TestDisk(17, 2, 3);

  private final Path work;
  private final Path disk;
  private final JvmCluster cluster;
  private final ClusterClient rest;
  private final EcsClients clients;
  private final Client ecs;
  private final String imageId;
  private final EcsUser user;

  SnapshotSdkIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.disk = DISK.write(work.resolve("web.raw"));
    this.rest = cluster.client();
    this.clients = new EcsClients(cluster.client());
    this.ecs = clients.ecs();
    this.imageId = rest.importImage(NORTH, "web", disk);
    this.user = new EcsUser(ecs, imageId);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void importsAndExportsAreRefusedWithTheCommandsToUse() {
    assertThatThrownBy(() -> ecs.importImage(new ImportImageRequest().setRegionId(NORTH)))
        .hasMessageContaining("sealift image import");
    assertRefused(
        400,
        "UnsupportedOperation",
        () ->
            ecs.exportImage(
                new ExportImageRequest()
                    .setRegionId(NORTH)
                    .setImageId(imageId)
                    .setOSSBucket("disks")));
  }

  @Test
  void anotherSnapshotOfAnImportedDiskMakesAnImage() throws Exception {
    String first = EcsUser.systemSnapshot(user.find(NORTH, imageId).get(0));
    String diskId = user.snapshot(NORTH, first).getSourceDiskId();

    String made =
        ecs.createSnapshot(new CreateSnapshotRequest().setDiskId(diskId).setSnapshotName("nightly"))
            .getBody()
            .getSnapshotId();
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> user.snapshot(NORTH, made).getStatus().equals("accomplished"));

    assertThat(user.snapshot(NORTH, made).getSourceDiskId()).isEqualTo(diskId);
    String image =
        ecs.createImage(
                new CreateImageRequest()
                    .setRegionId(NORTH)
                    .setSnapshotId(made)
                    .setImageName("of_the_night"))
            .getBody()
            .getImageId();
    Path exported = rest.exportImage(image, NORTH, work.resolve("night.raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
  }

  @Test
  void aSnapshotIsCopiedAlone() throws Exception {
    String source = EcsUser.systemSnapshot(user.find(NORTH, imageId).get(0));

    String copy =
        ecs.copySnapshot(
                new CopySnapshotRequest()
                    .setRegionId(NORTH)
                    .setSnapshotId(source)
                    .setDestinationRegionId(WEST)
                    .setDestinationSnapshotName("disk_copy")
                    .setDestinationSnapshotDescription("one disk")
                    .setRetentionDays(7))
            .getBody()
            .getSnapshotId();

    DescribeSnapshotsResponseBodySnapshotsSnapshot done =
        Awaitility.await()
            .atMost(ClusterClient.TIMEOUT)
            .until(
                () -> user.snapshot(WEST, copy), found -> found.getStatus().equals("accomplished"));
    assertThat(done.getSnapshotName()).isEqualTo("disk_copy");
    assertThat(done.getSourceSnapshotId()).isEqualTo(source);
    assertThat(done.getSourceRegionId()).isEqualTo(NORTH);
    assertThat(done.getRetentionDays()).isEqualTo(7);
    assertThat(done.getProgress()).isEqualTo("100%");
  }

  @Test
  void anImageIsMadeOfCopiedSnapshots() throws Exception {
    String source = imageId;
    String snapshot =
        ecs.copySnapshot(
                new CopySnapshotRequest()
                    .setRegionId(NORTH)
                    .setSnapshotId(EcsUser.systemSnapshot(user.find(NORTH, source).get(0)))
                    .setDestinationRegionId(SOUTH)
                    .setDestinationSnapshotName("large_disk")
                    .setDestinationSnapshotDescription("the system disk"))
            .getBody()
            .getSnapshotId();
    CreateImageRequest request =
        new CreateImageRequest()
            .setRegionId(SOUTH)
            .setSnapshotId(snapshot)
            .setImageName("large_again")
            .setArchitecture("arm64")
            .setClientToken("token-1");
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> user.snapshot(SOUTH, snapshot).getStatus().equals("accomplished"));

    String image = ecs.createImage(request).getBody().getImageId();

    assertThat(ecs.createImage(request).getBody().getImageId()).isEqualTo(image);
    assertThat(user.find(SOUTH, image).get(0).getStatus()).isEqualTo("Available");
    assertThat(user.find(SOUTH, image).get(0).getArchitecture()).isEqualTo("arm64");
    Path exported = rest.exportImage(image, SOUTH, work.resolve("again.raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
    assertRefused(
        400, "IdempotenceParamNotMatch", () -> ecs.createImage(request.setImageName("another")));
    assertRefused(
        400,
        "InvalidImageName.Duplicated",
        () -> ecs.createImage(request.setImageName("large_again").setClientToken("t-2")));
    assertRefused(
        404,
        "InvalidSnapshotId.NotFound",
        () ->
            ecs.createImage(
                request.setImageName("none").setSnapshotId("s-none").setClientToken("t-3")));
  }

  @Test
  void aStackCopiesToSeveralRegionsAndOutlivesItsCoordinator() throws Exception {
    String key = rest.createKey(WEST);
    RosUser ros = RosUser.of(clients, NORTH);
    String[] stack = {
      "StackName", "web-everywhere",
      "TemplateBody", "{\"Resources\":{\"CopyImage\":{\"Type\":\"ALIYUN::ECS::CopyImage\"}}}",
      "Parameters.1.ParameterKey", "ImageId",
      "Parameters.1.ParameterValue", imageId,
      "Parameters.2.ParameterKey", "DestinationImageName",
      "Parameters.2.ParameterValue", "web_everywhere",
      "Parameters.3.ParameterKey", "Destinations",
      "Parameters.3.ParameterValue",
          ("[{\"DestinationRegionId\":\"%s\"},"
                  + "{\"DestinationRegionId\":\"%s\",\"Encrypted\":true,\"KMSKeyId\":\"%s\"}]")
              .formatted(SOUTH, WEST, key)
    };

    String stackId = ros.call("CreateStack", stack).path("StackId").asText();
    assertThat(ros.refusal("CreateStack", stack)).isEqualTo("StackExists");
    cluster.stop(Role.COORDINATOR);
    cluster.start(Role.COORDINATOR);
    EcsClients.forgetConnections();
    JsonNode done =
        Awaitility.await()
            .atMost(ClusterClient.TIMEOUT)
            // The older client keeps connections to the coordinator that is gone.
            .ignoreException(ClientException.class)
            .until(
                () -> ros.callOldWay("GetStack", "StackId", stackId),
                found -> !found.path("Status").asText().equals("CREATE_IN_PROGRESS"));

    assertThat(done.path("Status").asText()).isEqualTo("CREATE_COMPLETE");
    JsonNode copies = done.path("Outputs").path(1).path("OutputValue");
    assertThat(copies).hasSize(2);
    String sealed = copies.path(1).asText();
    assertThat(user.find(SOUTH, copies.path(0).asText()).get(0).getStatus()).isEqualTo("Available");
    assertThat(
            user.snapshot(WEST, EcsUser.systemSnapshot(user.find(WEST, sealed).get(0)))
                .getKMSKeyId())
        .isEqualTo(key);
    assertThat(ros.call("ListStacks", "StackName.1", "web-everywhere").path("Stacks")).hasSize(1);
    assertThat(
            ros.call("ListStackResources", "StackId", stackId)
                .path("Resources")
                .findValuesAsText("PhysicalResourceId"))
        .containsExactly(copies.path(0).asText(), sealed);
    ros.call("DeleteStack", "StackId", stackId, "RetainAllResources", "true");
    assertThat(ros.call("GetStack", "StackId", stackId).path("Status").asText())
        .isEqualTo("DELETE_COMPLETE");
    assertThat(user.find(WEST, sealed).get(0).getStatus()).isEqualTo("Available");
  }

  @Test
  void aCancelThatRacesWithTheEndTellsTheTruth() throws Exception {
    for (int looks = 0; looks < 40; looks += 5) {
      String copy = user.copy(user.copyTo(WEST, "race_" + looks));
      for (int look = 0; look < looks; look++) {
        user.find(WEST, copy);
      }
      try {
        ecs.cancelCopyImage(new CancelCopyImageRequest().setRegionId(WEST).setImageId(copy));
        assertThat(user.find(WEST, copy)).isEmpty();
      } catch (TeaException e) {
        assertThat(e.getCode()).isEqualTo("IncorrectImageStatus");
        assertThat(user.find(WEST, copy).get(0).getStatus()).isEqualTo("Available");
      }
    }
  }

  @Test
  void theExampleOfTheDocumentationWorks() throws Exception {
    Client client =
        CopyImageExample.client(cluster.endpoint(), clients.accessKeyId(), clients.secret());

    String copy = CopyImageExample.copyEncrypted(client, imageId, NORTH, SOUTH);

    DescribeImagesResponseBodyImagesImage done = user.find(SOUTH, copy).get(0);
    assertThat(done.getImageName()).isEqualTo("web_from_" + NORTH);
    assertThat(user.snapshot(SOUTH, EcsUser.systemSnapshot(done)).getEncrypted()).isTrue();
  }
}
