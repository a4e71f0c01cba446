package io.sealift.coordinator.decision;

import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.alibaba.rpc.RpcErrorMapper;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.command.CatalogCommand.ModifyImage;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Commands as the ECS interface sends them, and its errors for their refusals. */
public final class EcsCommands {
  private EcsCommands() {}

  /** The parameters of {@code CopyImage}. */
  public record CopyImageRequest(
      String region,
      String imageId,
      String targetRegion,
      Optional<String> name,
      Optional<String> description,
      Optional<Boolean> encrypted,
      Optional<String> keyId,
      Optional<String> resourceGroup,
      Map<String, String> tags,
      String token) {}

  /** Status and code of a documented error. */
  public record ServiceError(int status, String code) {}

  public static SubmitCopy copyImage(CopyImageRequest request) {
    CopyTargetRequest target =
        new CopyTargetRequest(
            request.targetRegion(),
            request.encrypted(),
            request.keyId(),
            request.name(),
            request.description(),
            request.resourceGroup(),
            Optional.of(request.tags()),
            Optional.empty(),
            Optional.empty());
    return new SubmitCopy(
        new CopyRequest(
            request.token(),
            request.region(),
            Optional.of(request.imageId()),
            Optional.empty(),
            List.of(target),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        CopyOption.ECS);
  }

  public static SubmitCopy copySnapshot(
      String region, String snapshotId, CopyTargetRequest target, String token) {
    return new SubmitCopy(
        new CopyRequest(
            token,
            region,
            Optional.empty(),
            Optional.of(snapshotId),
            List.of(target),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        Set.of());
  }

  public static RpcException error(Command command, Refusal refusal) {
    return RpcErrorMapper.of(AlibabaProduct.ECS, action(command), refusal);
  }

  public static ServiceError serviceError(Command command, Refusal refusal) {
    RpcException error = error(command, refusal);
    return new ServiceError(error.status(), error.code());
  }

  private static String action(Command command) {
    return switch (command) {
      case SubmitCopy copy -> copy.request().imageId().isPresent() ? "CopyImage" : "CopySnapshot";
      case CancelCopy _ -> "CancelCopyImage";
      case ModifyImage _ -> "ModifyImageAttribute";
      case ShareImage _ -> "ModifyImageSharePermission";
      default -> command.getClass().getSimpleName();
    };
  }
}
