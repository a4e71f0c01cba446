package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.command.CatalogCommand.DeleteAlias;
import io.sealift.coordinator.command.CatalogCommand.ExistingAlias;
import io.sealift.coordinator.command.CatalogCommand.PutAlias;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyDescription;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Creates, changes, lists and deletes aliases of keys. */
record AliasActions(KmsActionContext context) {
  void addTo(RpcActionRegistrar actions) {
    actions
        .change("CreateAlias", call -> put(call, ExistingAlias.REFUSED))
        .required("AliasName", "KeyId");
    actions
        .change("UpdateAlias", call -> put(call, ExistingAlias.REQUIRED))
        .required("AliasName", "KeyId");
    actions.change("DeleteAlias", this::delete).required("AliasName");
    actions.read("ListAliases", this::ofRegion).honoured("PageNumber", "PageSize");
    actions
        .read("ListAliasesByKeyId", this::ofKey)
        .required("KeyId")
        .honoured("PageNumber", "PageSize");
  }

  private CompletionStage<ResponseFields> put(RpcCall call, ExistingAlias existing) {
    KeyDescription key = context.key(call);
    return call.send(
        new PutAlias(
            key.region().value(), call.required("AliasName"), key.keyId().value(), existing));
  }

  private CompletionStage<ResponseFields> delete(RpcCall call) {
    return call.send(new DeleteAlias(context.region(call).value(), call.required("AliasName")));
  }

  private ResponseFields ofRegion(RpcCall call) {
    RegionId region = context.region(call);
    return list(call, alias -> alias.region().equals(region));
  }

  private ResponseFields ofKey(RpcCall call) {
    KeyId key = context.key(call).keyId();
    return list(call, alias -> alias.keyId().equals(key));
  }

  private ResponseFields list(RpcCall call, Predicate<KeyAlias> filter) {
    List<KeyAlias> aliases =
        context.read(state ->
            state.all(KeyAlias.class, KeyAlias.KIND).stream()
                .filter(alias -> alias.account().equals(call.account()))
                .filter(filter)
                .toList());
    return Paging.byNumber(call.parameters(), aliases)
        .list("Aliases", "Alias", AliasActions::aliasFields);
  }

  private static ResponseFields aliasFields(KeyAlias alias) {
    return new ResponseFields()
        .put("AliasName", alias.name())
        .put(
            "AliasArn", "acs:kms:%s:%s:%s".formatted(alias.region(), alias.account(), alias.name()))
        .put("KeyId", alias.keyId().value());
  }
}
