package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.PageToken;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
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
record SnapshotActions(EcsActionContext context) {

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
    RpcParameters parameters = call.parameters();
    RegionId region = context.region(parameters);
    SnapshotFilter filter = SnapshotFilter.of(parameters, region, call.account());
    if (call.isDryRun()) {
      throw RpcException.dryRunPassed(new ResponseFields());
    }
    return context.read(state -> page(state, call, filter));
  }

  private ResponseFields page(ClusterState state, RpcCall call, SnapshotFilter filter) {
    List<Snapshot> snapshots = filter.snapshots(state);
    SnapshotResponseMapper mapper =
        new SnapshotResponseMapper(state, context.progress(), call.now());
    RpcParameters parameters = call.parameters();
    String scope =
        EcsActionContext.pagingScope("snapshots", call.account(), context.region(parameters));
    Paging.Page<Snapshot> page =
        Paging.byTokenOrNumber(parameters, scope, snapshots, SnapshotActions::pageToken);
    if (!Paging.isByToken(parameters)) {
      page.head().put("NextToken", "");
    }
    return page.list("Snapshots", "Snapshot", mapper::of);
  }

  private static PageToken pageToken(Snapshot snapshot) {
    return new PageToken(snapshot.createdAt(), snapshot.snapshotId().value());
  }

  private CompletionStage<ResponseFields> copy(RpcCall call) {
    RpcParameters parameters = call.parameters();
    String region = context.region(parameters).value();
    CopyTargetRequest target =
        new CopyTargetRequest(
            parameters.required("DestinationRegionId"),
            parameters.flag("Encrypted"),
            parameters.text("KMSKeyId"),
            parameters.text("DestinationSnapshotName"),
            parameters.text("DestinationSnapshotDescription"),
            Optional.empty(),
            Optional.of(EcsActionContext.tags(parameters)),
            retentionDays(parameters),
            parameters.text("BaseSnapshotId"));
    CopyRequest request =
        CopyRequest.of(context.clientToken(parameters), region, List.of(target))
            .snapshotId(parameters.text("SnapshotId"))
            .transfer(parameters.text("Transfer"))
            .build();
    return call.send(
        new SubmitCopy(request),
        job -> snapshotIdResponse(context.firstTarget(job).snapshots().get(0).value()));
  }

  private static Optional<Integer> retentionDays(RpcParameters parameters) {
    return parameters.number("RetentionDays", Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private static ResponseFields snapshotIdResponse(String id) {
    return new ResponseFields().put("SnapshotId", id);
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    RpcParameters parameters = call.parameters();
    CreateSnapshotRequest request =
        new CreateSnapshotRequest(
            parameters.required("DiskId"),
            parameters.text("SnapshotName"),
            parameters.text("Description"),
            parameters.text("ResourceGroupId"),
            retentionDays(parameters),
            EcsActionContext.tags(parameters),
            context.clientToken(parameters));
    return call.send(new CreateSnapshot(request), SnapshotActions::snapshotIdResponse);
  }

  private CompletionStage<ResponseFields> modify(RpcCall call) {
    RpcParameters parameters = call.parameters();
    ModifySnapshot command =
        new ModifySnapshot(
            parameters.required("SnapshotId"),
            parameters.text("SnapshotName"),
            parameters.text("Description"),
            retentionDays(parameters));
    return call.send(command);
  }

  private CompletionStage<ResponseFields> delete(RpcCall call) {
    return call.send(new DeleteSnapshot(call.required("SnapshotId")));
  }
}
