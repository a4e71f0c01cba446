package io.sealift.coordinator.http;

import io.sealift.coordinator.account.AccessKeyRestrictions;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.Remedy;
import java.util.Map;
import java.util.Optional;

/**
 * Lets an administrator act for another account: the one in the parameter {@code account}, or else
 * the owner of the object in the path. {@link AccessKeyRestrictions#allowsImpersonation} defines
 * the actions for which this is allowed.
 */
final class Impersonation {
  static final String PARAMETER = "account";

  private Impersonation() {}

  /**
   * Returns the call with its account switched to the {@code requestedAccount} account, or else to
   * the owner of the object in its path. Only administrators may switch, and the audit log still
   * records them as the caller.
   */
  static RestCall forOwner(RestCall call, Optional<String> requestedAccount) {
    if (!AccessKeyRestrictions.allowsImpersonation(call.audit().action())) {
      return call;
    }
    Optional<AccountId> owner = requestedAccount.map(Impersonation::parseAccount);
    if (owner.isEmpty() && call.isAdministrator()) {
      owner = call.read(state -> ownerInPath(state, call));
      owner
          .filter(other -> !other.equals(call.account()))
          .ifPresent(other -> refuseDeletion(call, other));
    }
    AccountId account = owner.orElse(call.account());
    call.requireAccessTo(Optional.of(account));
    return call.withAccount(account);
  }

  /**
   * Refuses to delete another account's image unless the request names that account. This guards
   * against a script that deletes every listed image, because an administrator's list includes
   * other accounts' images.
   */
  private static void refuseDeletion(RestCall call, AccountId owner) {
    if (call.audit().action().equals(ImageApi.DELETE_IMAGE.toString())) {
      String id = call.pathParameters().getOrDefault("imageId", "");
      throw RefusedException.notFound("imageId", "%s belongs to account %s".formatted(id, owner))
          .remedy("to delete it anyway", "image delete", id, Remedy.ACCOUNT_OPTION, owner);
    }
  }

  private static AccountId parseAccount(String name) {
    try {
      return new AccountId(name);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(PARAMETER, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<AccountId> ownerInPath(ClusterState state, RestCall call) {
    Map<String, String> path = call.pathParameters();
    String jobOrOperationId = path.getOrDefault("jobId", path.getOrDefault("operationId", ""));
    boolean isGet = call.audit().action().startsWith("GET");
    return state
        .image(path.getOrDefault("imageId", ""))
        // Do not switch to the owner for a GET of an image that the administrator owns or has a
        // share of. Under their own account, they can still export it.
        .filter(image -> !isGet || state.images().relation(call.account(), image).isEmpty())
        .map(Image::account)
        .or(() -> state.job(jobOrOperationId).map(CopyJob::account))
        .or(() ->
            state.find(Operation.class, Operation.KIND + jobOrOperationId).map(Operation::account));
  }
}
