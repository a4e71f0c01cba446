package io.sealift.coordinator.api;

import static io.sealift.coordinator.api.FakeJournal.ALICE;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.sealift.coordinator.alibaba.ecs.EcsActionContext;
import io.sealift.coordinator.alibaba.kms.KmsActionContext;
import io.sealift.coordinator.alibaba.rpc.ActionSpec;
import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ResourceGroup;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** A cluster in which every action has something to do, and a request of each that does it. */
public final class GoodRequests {

  private GoodRequests() {}

  /** Every action that is served. */
  public static Stream<ActionSpec> actions() {
    ClusterStateReplica replica = new ClusterStateReplica();
    EcsActionContext ecs =
        new EcsActionContext(
            replica,
            new ProgressAggregator(),
            new LiveAgents(),
            CatalogPolicy.DEFAULTS,
            new RandomIdSource());
    KmsActionContext kms =
        new KmsActionContext(
            replica, new CompletionWaiter(replica, SystemRuntime.INSTANCE), Optional.empty());

    return RpcActionRegistryFactory.of(ecs, kms).all().stream();
  }

  public static void seed(FakeJournal cluster) {
    cluster.image("1", ALICE, ImageStatus.AVAILABLE, KeyReference.DEFAULT, "web");
    cluster.put(
        cluster.snapshot("s-alone", ALICE, KeyReference.DEFAULT, Snapshot.Status.AVAILABLE));
    cluster.job(
        "j-made", ALICE, JobKind.IMPORT, JobState.SUCCEEDED, new TargetState.Available(NOW, 0));
    cluster.job("j-runs", ALICE, JobKind.COPY, JobState.RUNNING, new TargetState.Creating(NOW));
    cluster.put(copied(cluster.image("runs", ALICE, ImageStatus.CREATING, KeyReference.DEFAULT)));
    cluster.job("j-reads", ALICE, JobKind.IMPORT, JobState.RUNNING, new TargetState.Creating(NOW));
    cluster.image("reads", ALICE, ImageStatus.CREATING, KeyReference.DEFAULT, "reads");
    cluster.key("key-1", Optional.of(ALICE));
    cluster.put(new RegionKey(goingKey()));
    cluster.put(new KeyAlias(EAST, ALICE, "alias/old", new KeyId("key-1")));
    cluster.put(new ResourceGroup(ALICE, "rg-1", "web", NOW));
    cluster.put(
        new RosStack(
            "stack-1",
            ALICE,
            EAST,
            "old",
            new CopyJobId("j-made"),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            NOW,
            Map.of(),
            Optional.empty(),
            Optional.empty()));
  }

  private static Image copied(Image image) {
    return new Image(
        image.imageId(),
        image.region(),
        image.account(),
        image.attributes(),
        image.status(),
        image.keyReference(),
        image.snapshots(),
        image.jobId(),
        Optional.of(new Image.Source(WEST, new ImageId("m-source"))),
        image.createdAt(),
        VersionId.unnamed(image.account(), image.imageId()));
  }

  private static KeyDescription goingKey() {
    return new KeyDescription(
        new KeyId("key-2"),
        EAST,
        Optional.of(ALICE),
        KeyState.PENDING_DELETION,
        1,
        "",
        NOW,
        Optional.of(NOW.plusSeconds(1_000_000)),
        Optional.empty(),
        0);
  }

  /** The interfaces have some actions of the same name, for other resources. */
  public static Map<String, String> of(ActionSpec spec) {
    Map<String, String> request = of(spec.name());
    if (request.containsKey("ResourceType") && spec.product() != AlibabaProduct.ECS) {
      boolean isKey = spec.product() == AlibabaProduct.KMS;
      request.put("ResourceType", isKey ? "key" : "stack");
      request.put("ResourceId.1", isKey ? "key-1" : "stack-1");
    }
    return request;
  }

  static Map<String, String> of(String action) {
    Map<String, String> all = new TreeMap<>();
    put(all, query(action));
    return all;
  }

  private static String query(String action) {
    return switch (action) {
      case "CopyImage" ->
          "RegionId=east&ImageId=m-1&DestinationRegionId=west&DestinationImageName=copy";
      case "CopySnapshot" ->
          "RegionId=east&SnapshotId=s-alone&DestinationRegionId=west"
              + "&DestinationSnapshotName=copy&DestinationSnapshotDescription=copy";
      case "CancelCopyImage" -> "RegionId=east&ImageId=m-runs";
      case "CreateImage" -> "RegionId=east&SnapshotId=s-alone&ImageName=made";
      case "CreateSnapshot" -> "RegionId=east&DiskId=d-alone";
      case "ModifySnapshotAttribute" -> "SnapshotId=s-alone&SnapshotName=named";
      case "DeleteSnapshot" -> "RegionId=east&SnapshotId=s-alone";
      case "DescribeImageFromFamily" -> "RegionId=east&ImageFamily=web";
      case "DescribeImages",
          "DescribeSnapshots",
          "DescribeTags",
          "ListKeys",
          "ListAliases",
          "CreateKey" ->
          "RegionId=east";
      case "DescribeImageSharePermission", "DeleteImage", "ModifyImageAttribute" ->
          "RegionId=east&ImageId=m-1";
      case "ModifyImageSharePermission" -> "RegionId=east&ImageId=m-1&AddAccount.1=bob";
      case "TagResources" ->
          "RegionId=east&ResourceType=image&ResourceId.1=m-1&Tag.1.Key=a&Tag.1.Value=b";
      case "AddTags", "RemoveTags" ->
          "RegionId=east&ResourceType=image&ResourceId=m-1&Tag.1.Key=a&Tag.1.Value=b";
      case "UntagResources" -> "RegionId=east&ResourceType=image&ResourceId.1=m-1&TagKey.1=k";
      case "ListTagResources" -> "RegionId=east&ResourceType=image&ResourceId.1=m-1";
      case "JoinResourceGroup" ->
          "RegionId=east&ResourceType=image&ResourceId=m-1&ResourceGroupId=rg-1";
      case "CreateAlias" -> "AliasName=alias/new&KeyId=key-1";
      case "UpdateAlias" -> "AliasName=alias/old&KeyId=key-1";
      case "DeleteAlias" -> "RegionId=east&AliasName=alias/old";
      case "TagResource" -> "KeyId=key-1&Tags=[{\"TagKey\":\"a\",\"TagValue\":\"b\"}]";
      case "UntagResource" -> "KeyId=key-1&TagKeys=[\"a\"]";
      case "ScheduleKeyDeletion" -> "KeyId=key-1&PendingWindowInDays=7";
      case "SetDeletionProtection" -> "KeyId=key-1&EnableDeletionProtection=true";
      case "UpdateKeyDescription" -> "KeyId=key-1&Description=a";
      case "UpdateRotationPolicy" -> "KeyId=key-1&EnableAutomaticRotation=false";
      case "DescribeKeyVersion" ->
          "KeyId=key-1&KeyVersionId=" + UUID.nameUUIDFromBytes("key-1/1".getBytes(US_ASCII));
      case "CancelKeyDeletion" -> "KeyId=key-2";
      case "GetStack", "GetStackPolicy", "GetTemplate", "ListStackResources", "DeleteStack" ->
          "RegionId=east&StackId=stack-1";
      case "UpdateStack" -> "RegionId=east&StackId=stack-1&TemplateId=copy-images";
      case "ListStacks" -> "RegionId=east";
      case "CreateStack" ->
          "RegionId=east&StackName=new&TemplateId=copy-images"
              + "&Parameters.1.ParameterKey=ImageId&Parameters.1.ParameterValue=m-1"
              + "&Parameters.2.ParameterKey=DestinationImageName"
              + "&Parameters.2.ParameterValue=copy"
              + "&Parameters.3.ParameterKey=Destinations"
              + "&Parameters.3.ParameterValue=[{\"DestinationRegionId\":\"west\"}]";
      case "DescribeRegions" -> "";
      default -> "KeyId=key-1";
    };
  }

  private static void put(Map<String, String> all, String query) {
    for (String pair : query.split("&", -1)) {
      if (!pair.isEmpty()) {
        String[] parts = pair.split("=", 2);
        all.put(parts[0], parts[1]);
      }
    }
  }
}
