package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.ChangeKey;
import io.sealift.coordinator.command.Command.CreateKey;
import io.sealift.coordinator.command.Command.DescribeKey;
import io.sealift.coordinator.command.Command.SetKeyRotation;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.RouteHandler;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.catalog.KeyChangeValidator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.KeyApi.KeyDeletion;
import io.sealift.protocol.api.KeyApi.KeyDescription;
import io.sealift.protocol.api.KeyApi.KeyName;
import io.sealift.protocol.api.KeyApi.KeyRotation;
import io.sealift.protocol.api.KeyApi.KeysJson;
import io.sealift.protocol.api.KeyApi.NewKey;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The REST endpoints under {@code /v1/keys}, which manage the regions' encryption keys. */
public record KeysResource(CatalogReader catalog) {
  private static final String ID = "keyId";

  private record KeyQuery(Optional<RegionId> region) {}

  public void addTo(Routes routes) {
    routes
        .get(KeyApi.LIST_KEYS, this::listKeys, KeyQuery.class)
        .change(KeyApi.CREATE_KEY, this::createKey)
        .get(KeyApi.GET_KEY, this::getKey)
        .change(KeyApi.ENABLE_KEY, changeKey(KeyAction.ENABLE))
        .change(KeyApi.DISABLE_KEY, changeKey(KeyAction.DISABLE))
        .change(KeyApi.SCHEDULE_KEY_DELETION, this::scheduleKeyDeletion)
        .change(KeyApi.CANCEL_KEY_DELETION, changeKey(KeyAction.CANCEL_DELETION))
        .change(KeyApi.ROTATE_KEY, changeKey(KeyAction.ROTATE))
        .change(KeyApi.SET_KEY_ROTATION, this::setKeyRotation)
        .change(KeyApi.NAME_KEY, this::nameKey)
        .change(KeyApi.DESCRIBE_KEY, this::describeKey);
  }

  /**
   * Lists the encryption keys of the caller's account, and each region's default and service keys.
   */
  private Response listKeys(RestCall call) {
    Optional<RegionId> region = call.query(KeyQuery.class).region();
    return Response.ok(
        new KeysJson(
            call.read(state -> catalog.keys(state, call.account(), region)).stream()
                .filter(key -> call.identity().covers(key.region()))
                .toList()));
  }

  private Response getKey(RestCall call) {
    return keyResponse(call, call.id(ID, KeyId::new));
  }

  private Response keyResponse(RestCall call, KeyId id) {
    return call.read(state -> catalog.key(state, call.account(), id))
        // The disks may belong to images outside the scope of the caller's access key.
        .map(key -> call.identity().scope().isEmpty() ? key : key.withVmDisks(Optional.empty()))
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  private CompletionStage<Response> createKey(RestCall call) {
    NewKey body = call.body(NewKey.class);
    return send(
        call,
        new CreateKey(body.region(), body.description(), body.rotationSeconds(), body.name()));
  }

  /** Names a key that has no name, for example a key that a rebuild has recovered. */
  private CompletionStage<Response> nameKey(RestCall call) {
    String name = call.body(KeyName.class).name();
    KeyId id = call.id(ID, KeyId::new);
    Optional<CatalogCommand.PutAlias> command =
        call.read(state -> new KeyChangeValidator(state, call.account()).aliasCommand(id, name));
    if (command.isEmpty()) {
      return CompletableFuture.completedFuture(keyResponse(call, id));
    }
    return call.send(command.get(), alias -> keyResponse(call, id));
  }

  private CompletionStage<Response> describeKey(RestCall call) {
    String description = call.body(KeyDescription.class).description();
    return send(call, new DescribeKey(keyId(call), description));
  }

  private CompletionStage<Response> setKeyRotation(RestCall call) {
    Optional<Long> seconds = call.body(KeyRotation.class).rotationSeconds();
    return send(call, new SetKeyRotation(keyId(call), seconds));
  }

  private RouteHandler changeKey(KeyAction action) {
    return call -> {
      call.requireNoBody();
      return send(call, new ChangeKey(keyId(call), action, Optional.empty()));
    };
  }

  private CompletionStage<Response> scheduleKeyDeletion(RestCall call) {
    Optional<Integer> days = Optional.of(call.body(KeyDeletion.class).days());
    return send(call, new ChangeKey(keyId(call), KeyAction.SCHEDULE_DELETION, days));
  }

  private static String keyId(RestCall call) {
    return call.id(ID, KeyId::new).value();
  }

  private CompletionStage<Response> send(RestCall call, Command command) {
    return call.send(command, operation -> accepted(call, operation));
  }

  private Response accepted(RestCall call, String operation) {
    CopyJobId id = new CopyJobId(operation);
    Optional<KeyId> keyId =
        call.read(state -> catalog.operation(state, call.account(), id, call.now()))
            .flatMap(OperationJson::keyId);
    return Response.accepted(new OperationAccepted(id, keyId));
  }
}
