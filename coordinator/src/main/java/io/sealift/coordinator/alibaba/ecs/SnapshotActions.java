package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.PageToken;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshot;
import io.sealift.coordinator.command.CatalogCommand.CreateSnapshotRequest;
import io.sealift.coordinator.command.CatalogCommand.DeleteSnapshot;
import io.sealift.coordinator.command.CatalogCommand.ModifySnapshot;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists, creates, copies, changes and deletes snapshots. */
record SnapshotActions(EcsActionContext services) {

  static boolean isEncrypted(Snapshot snapshot) {
    return !snapshot.keyReference().equals(KeyReference.DEFAULT);
  }

  void addTo(RpcActionRegistrar actions) {
    actions
        .read("DescribeSnapshots", this::describe)
        .required("RegionId")
        .honoured(
            "SnapshotIds",
            "SnapshotName",
            "Status",
            "SnapshotType",
            "SourceDiskType",
            "Usage",
            "Encrypted",
            "KMSKeyId",
            "ResourceGroupId",
            "Filter.N.Key",
            "Filter.N.Value",
            "MaxResults",
            "NextToken",
            "PageNumber",
            "PageSize",
            "DryRun",
            "Category",
            "InstanceId",
            "DiskId")
        .tagged()
        .refused(
            "SnapshotLinkId",
            404,
            "InvalidSnapshotLinkId.NotFound",
            "The specified SnapshotLinkId does not exist.");
    actions
        .change("CopySnapshot", this::copy)
        .required(
            "RegionId",
            "SnapshotId",
            "DestinationRegionId",
            "DestinationSnapshotName",
            "DestinationSnapshotDescription")
        .honoured(
            "RetentionDays", "Encrypted", "KMSKeyId", "Tag.N.Key", "Tag.N.Value", "ClientToken")
        .added("BaseSnapshotId", "Transfer")
        .unsupported(
            "ResourceGroupId",
            "DestinationStorageLocationArn",
            "Arn.N.RoleType",
            "Arn.N.Rolearn",
            "Arn.N.AssumeRoleFor");
    actions
        .change("CreateSnapshot", this::create)
        .required("DiskId")
        .honoured("SnapshotName", "Description", "RetentionDays", "ResourceGroupId", "ClientToken")
        .tagged()
        .ignored("Category", "every snapshot is a standard snapshot")
        .ignored("InstantAccess", "every snapshot can be used when it is complete")
        .ignored("InstantAccessRetentionDays", "as InstantAccess")
        .unsupported("StorageLocationArn");
    actions
        .change("ModifySnapshotAttribute", this::modify)
        .required("SnapshotId")
        .honoured("SnapshotName", "Description", "RetentionDays")
        .ignored("DisableInstantAccess", "every snapshot can be used when it is complete");
    actions
        .change("DeleteSnapshot", this::delete)
        .required("SnapshotId")
        .ignoredFlag("Force", "no disk depends on a snapshot");
  }

  private ResponseFields describe(RpcCall call) {
    RpcParameters given = call.parameters();
    RegionId region = services.region(given);
    SnapshotFilter filter = SnapshotFilter.of(given, region, call.account());
    if (call.isDryRun()) {
      throw EcsActionContext.dryRunPassed();
    }
    return services.read(state -> answer(state, call, filter));
  }

  private ResponseFields answer(ClusterState state, RpcCall call, SnapshotFilter filter) {
    List<Snapshot> all = filter.snapshots(state);
    SnapshotResponseMapper fields =
        new SnapshotResponseMapper(state, services.progress(), call.now());
    RpcParameters given = call.parameters();
    String scope = EcsActionContext.listOf("snapshots", call.account(), services.region(given));
    Paging.Page<Snapshot> page = Paging.byTokenOrNumber(given, scope, all, SnapshotActions::place);
    if (!Paging.isByToken(given)) {
      page.head().put("NextToken", "");
    }
    return page.list("Snapshots", "Snapshot", fields::of);
  }

  private static PageToken place(Snapshot snapshot) {
    return new PageToken(snapshot.createdAt(), snapshot.snapshotId().value());
  }

  private CompletionStage<ResponseFields> copy(RpcCall call) {
    RpcParameters given = call.parameters();
    String region = services.region(given).value();
    CopyTargetRequest target =
        new CopyTargetRequest(
            given.required("DestinationRegionId"),
            given.flag("Encrypted"),
            given.text("KMSKeyId"),
            given.text("DestinationSnapshotName"),
            given.text("DestinationSnapshotDescription"),
            Optional.empty(),
            Optional.of(EcsActionContext.tags(given)),
            retention(given),
            given.text("BaseSnapshotId"));
    CopyRequest request =
        CopyRequest.of(services.token(given), region, List.of(target))
            .snapshotId(given.text("SnapshotId"))
            .transfer(given.text("Transfer"))
            .build();
    return call.send(
        new SubmitCopy(request), job -> snapshot(services.target(job).snapshots().get(0).value()));
  }

  private static Optional<Integer> retention(RpcParameters given) {
    return given.number("RetentionDays", Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private static ResponseFields snapshot(String id) {
    return new ResponseFields().put("SnapshotId", id);
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    RpcParameters given = call.parameters();
    CreateSnapshotRequest request =
        new CreateSnapshotRequest(
            given.required("DiskId"),
            given.text("SnapshotName"),
            given.text("Description"),
            given.text("ResourceGroupId"),
            retention(given),
            EcsActionContext.tags(given),
            services.token(given));
    return call.send(new CreateSnapshot(request), SnapshotActions::snapshot);
  }

  private CompletionStage<ResponseFields> modify(RpcCall call) {
    RpcParameters given = call.parameters();
    ModifySnapshot command =
        new ModifySnapshot(
            given.required("SnapshotId"),
            given.text("SnapshotName"),
            given.text("Description"),
            retention(given));
    return call.send(command);
  }

  private CompletionStage<ResponseFields> delete(RpcCall call) {
    return call.send(new DeleteSnapshot(call.required("SnapshotId")));
  }
}
