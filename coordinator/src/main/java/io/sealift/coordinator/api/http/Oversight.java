package io.sealift.coordinator.api.http;

import io.sealift.api.ImageApi;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.account.Permissions;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.copy.AccountId;
import java.util.Map;
import java.util.Optional;

/**
 * Lets an administrator act for another account: the one in the parameter {@code account}, or else
 * the owner of the object in the path. {@link Permissions#isForOwner} names the actions.
 */
final class Oversight {
  static final String PARAMETER = "account";

  private Oversight() {}

  /** Returns the call for the account that it is about. The audit log names the administrator. */
  static Call forOwner(Call call, Optional<String> named) {
    if (!Permissions.isForOwner(call.audit().action())) {
      return call;
    }
    Optional<AccountId> owner = named.map(Oversight::account);
    // An administrator's list also has the ids of others, and a script may delete all in it.
    boolean needsName = call.audit().action().equals(ImageApi.DELETE_IMAGE.toString());
    if (owner.isEmpty() && call.isAdministrator() && !needsName) {
      owner = call.read(state -> ownerInPath(state, call));
    }
    AccountId account = owner.orElse(call.account());
    call.requireSightOf(Optional.of(account));
    return call.withAccount(account);
  }

  private static AccountId account(String name) {
    try {
      return new AccountId(name);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(PARAMETER, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<AccountId> ownerInPath(ClusterState state, Call call) {
    Map<String, String> path = call.pathParameters();
    String work = path.getOrDefault("jobId", path.getOrDefault("operationId", ""));
    boolean isLook = call.audit().action().startsWith("GET");
    return state
        .image(path.getOrDefault("imageId", ""))
        // An administrator with a share sees the image as any receiver does, and so can export it.
        .filter(image -> !isLook || state.images().relation(call.account(), image).isEmpty())
        .map(Image::account)
        .or(() -> state.job(work).map(CopyJob::account))
        .or(() -> state.find(Operation.class, Operation.KIND + work).map(Operation::account));
  }
}
