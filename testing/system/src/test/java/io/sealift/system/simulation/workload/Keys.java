package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.KeyId;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.KeyApi;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The owner gives the rule new keys, and rotates, disables and enables them. */
final class Keys implements Feature {
  private final World world;
  private final Requests requests;

  Keys(World world, Requests requests) {
    this.world = world;
    this.requests = requests;
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action("use a new key", 2, () -> useNewKey(world.anySite().region().value())),
        new Action("rotate a key", () -> changeAny(KeyState.ENABLED, "rotate", KeyApi.ROTATE_KEY)),
        new Action(
            "disable a key", 2, () -> changeAny(KeyState.ENABLED, "disable", KeyApi.DISABLE_KEY)),
        new Action(
            "enable a key", 2, () -> changeAny(KeyState.DISABLED, "enable", KeyApi.ENABLE_KEY)));
  }

  private boolean useNewKey(String region) throws InterruptedException {
    Optional<KeyId> key =
        requests
            .send(
                "key create in " + region,
                KeyApi.CREATE_KEY,
                new KeyApi.NewKey(region, Optional.empty(), Optional.empty(), Optional.empty()))
            .flatMap(OperationAccepted::keyId);
    return key.isPresent()
        && VersionList.of(world.state()).rule().isPresent()
        && world
            .simulation()
            .runUntil(() -> world.state().key(key.get()).isPresent(), Duration.ofSeconds(5))
        && use(region, key.get().value());
  }

  private boolean use(String region, String key) throws InterruptedException {
    return requests
        .send(
            "replicate --add %s=%s".formatted(region, key),
            VersionApi.REPLICATE_NAME,
            Releases.ruleChange(
                Map.of("add", List.of(new VersionApi.RuleTarget(region, Optional.of(key))))))
        .isPresent();
  }

  private List<KeyId> keys(KeyState state) {
    return world.state().all(RegionKey.class, RegionKey.KIND).stream()
        .map(RegionKey::description)
        .filter(key -> key.owner().isPresent() && key.state() == state)
        .map(KeyDescription::keyId)
        .toList();
  }

  private boolean changeAny(KeyState from, String verb, ApiRoute<Empty, OperationAccepted> route)
      throws InterruptedException {
    return !keys(from).isEmpty() && change(world.simulation().pick(keys(from)), verb, route);
  }

  private boolean change(KeyId key, String verb, ApiRoute<Empty, OperationAccepted> route)
      throws InterruptedException {
    return requests.send("key %s %s".formatted(verb, key), route.of(key), new Empty()).isPresent();
  }

  @Override
  public void heal() throws InterruptedException {
    for (KeyId key : keys(KeyState.DISABLED)) {
      var _ = change(key, "enable", KeyApi.ENABLE_KEY);
    }
    // A key is lost if its machine died before the next backup. Status then asks for a new one.
    for (var target :
        VersionList.of(world.state()).rule().map(ReplicationRule::targets).orElse(List.of())) {
      String key = target.keyReference().toString();
      if (key.startsWith(KeyId.PREFIX)
          && Restore.of(world.state()).isEmpty()
          && !keys(KeyState.ENABLED).contains(new KeyId(key))
          && !keys(KeyState.DISABLED).contains(new KeyId(key))) {
        var _ = useNewKey(target.region().value());
      }
    }
  }
}
