package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.http.RequestPipeline;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies and helper methods that the handlers of the Alibaba Cloud KMS API share.
 *
 * @param defaultRegion the region of requests that name none
 */
public record KmsActionContext(
    ClusterStateReplica replica, CompletionWaiter waiter, Optional<RegionId> defaultRegion) {

  /** The KMS actions that encrypt or decrypt a caller's data. Sealift refuses them all. */
  private static final List<String> DATA_ACTIONS =
      List.of(
          "Encrypt",
          "Decrypt",
          "ReEncrypt",
          "GenerateDataKey",
          "GenerateDataKeyWithoutPlaintext",
          "GenerateAndExportDataKey",
          "ExportDataKey");

  private static final String ONLY_IMAGES_MESSAGE =
      "Sealift's keys encrypt only images. For other data, use a general KMS, such as Vault.";

  public void addTo(RpcActionRegistry registry) {
    RpcActionRegistrar actions = new RpcActionRegistrar(registry, AlibabaProduct.KMS);

    new KeyActions(this).addTo(actions);
    new KeyVersionActions(this).addTo(actions);
    new AliasActions(this).addTo(actions);
    new KeyTagActions(this).addTo(actions);
    DATA_ACTIONS.forEach(name -> registry.refuse(AlibabaProduct.KMS, name, ONLY_IMAGES_MESSAGE));
  }

  <T> T read(Function<ClusterState, T> query) {
    return replica.read(query);
  }

  private static final String HOST_PREFIX = "kms.";

  /**
   * Returns the region of a KMS request: its {@code RegionId} parameter, else the region in its
   * host name ({@code kms.REGION}, as at Alibaba Cloud), else the default region or the cluster's
   * only region.
   */
  RegionId region(RpcCall call) {
    return requestedRegion(call)
        .or(() -> defaultRegion)
        .or(() ->
            replica.regions().stream().filter(region -> replica.regions().size() == 1).findFirst())
        .orElseThrow(() -> RpcException.missing("RegionId"));
  }

  private Optional<RegionId> requestedRegion(RpcCall call) {
    Optional<String> regionParameter = call.parameters().text("RegionId");
    if (regionParameter.isEmpty()) {
      return regionOfHost(call.host());
    }
    Optional<RegionId> region = region(regionParameter.get());
    if (region.isEmpty()) {
      throw new RpcException(
          404, "InvalidRegionId.NotFound", "The specified RegionId does not exist.");
    }
    return region;
  }

  /**
   * Returns the region in a host name that starts with {@code kms.REGION}, if that region exists.
   */
  private Optional<RegionId> regionOfHost(String host) {
    return host.startsWith(HOST_PREFIX)
        ? region(host.substring(HOST_PREFIX.length()).split("[.:]", 2)[0])
        : Optional.empty();
  }

  private Optional<RegionId> region(String name) {
    return replica.regions().stream().filter(region -> region.value().equals(name)).findFirst();
  }

  /**
   * Returns a key of the account. If the request names its region, keys of other regions are not
   * found, as in a regional service.
   */
  KeyDescription key(RpcCall call, String id) {
    Optional<RegionId> region = requestedRegion(call);
    return replica
        .read(state -> new AccountScopedLookup(state, call.account()).key(id))
        .filter(key -> region.isEmpty() || region.get().equals(key.region()))
        .orElseThrow(KmsActionContext::keyNotFound);
  }

  /** Returns the key that the parameter {@code KeyId} names. */
  KeyDescription key(RpcCall call) {
    return key(call, call.required("KeyId"));
  }

  /** Returns a key of the account, by its id or by its alias in the request's region. */
  KeyDescription keyOrAlias(RpcCall call, String idOrAlias) {
    if (!idOrAlias.startsWith("alias/")) {
      return key(call, idOrAlias);
    }
    String aliasKey = KeyAlias.key(region(call), call.account(), idOrAlias);
    return replica
        .read(state ->
            state
                .find(KeyAlias.class, aliasKey)
                .flatMap(alias ->
                    new AccountScopedLookup(state, call.account()).key(alias.keyId().value())))
        .orElseThrow(() ->
            new RpcException(404, "Forbidden.AliasNotFound", "The specified Alias is not found."));
  }

  ResponseFields metadata(KeyDescription key) {
    return KeyResponseMapper.metadata(
        key, replica.read(state -> KeyAttributes.of(state, key.keyId())));
  }

  static RpcException keyNotFound() {
    return new RpcException(404, "Forbidden.KeyNotFound", "The specified Key is not found.");
  }

  static void requireEnabled(KeyDescription key) {
    if (key.state() == KeyState.DISABLED) {
      throw rejected("Rejected.Disabled", key.state());
    }
    requireNotPending(key);
  }

  static void requireNotPending(KeyDescription key) {
    if (key.state() == KeyState.PENDING_DELETION) {
      throw rejected("Rejected.PendingDeletion", key.state());
    }
  }

  static RpcException rejected(String code, KeyState state) {
    return new RpcException(
        409,
        code,
        "The request was rejected because the key is %s.".formatted(state.description()));
  }

  /**
   * Sends a key command to the engine, and completes once the region's agents have carried out the
   * resulting operation. Fails with status 503 after a timeout, and 409 if the operation fails.
   */
  CompletionStage<Operation> executeOperation(RpcCall call, Command command) {
    return call.send(command, CopyJobId::new)
        .thenCompose(id -> waiter.ended(id).handle(KmsActionContext::requireSuccess));
  }

  private static Operation requireSuccess(
      @Nullable Operation operation, @Nullable Throwable failure) {
    if (operation == null) {
      throw RequestPipeline.unwrap(failure) instanceof TimeoutException
          ? new RpcException(
              503, "ServiceUnavailableTemporary", "The region's agents have not answered yet.")
          : new CompletionException(failure);
    }
    if (operation.state() == OperationState.FAILED) {
      throw new RpcException(409, "Rejected.StateModifiedFailed", operation.failure().orElse(""));
    }
    return operation;
  }
}
