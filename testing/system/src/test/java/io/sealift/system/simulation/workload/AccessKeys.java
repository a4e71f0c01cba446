package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.site.SimulatedSite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The administrator creates and disables access keys of hosts. In the end, all sites agree with the
 * head office.
 */
final class AccessKeys implements Feature {
  private final World world;
  private final Requests requests;
  private final List<AccessKey> keys = new ArrayList<>();

  AccessKeys(World world, Requests requests) {
    this.world = world;
    this.requests = requests;
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action(
            "create or disable an access key",
            4,
            () -> {
              List<AccessKey> enabled =
                  keys.stream().filter(key -> isEnabled(world.state(), key)).toList();
              return enabled.isEmpty() ? create() : disable(world.simulation().pick(enabled));
            }));
  }

  private boolean create() throws InterruptedException {
    var request =
        new AccountApi.AccessKeyRequest(
            Optional.of(KeyPermission.PULL),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false);
    Optional<AccountApi.NewAccessKey> created =
        requests.send(
            "account key-create",
            AccountApi.CREATE_ACCESS_KEY.of(Account.FIRST_ADMINISTRATOR),
            request);
    created.ifPresent(key -> keys.add(new AccessKey(key.accessKeyId(), key.accessKeySecret())));
    return created.isPresent();
  }

  private boolean disable(AccessKey key) throws InterruptedException {
    world.operator().knowledge().watch(key);
    return requests
        .send(
            new Requests.Request(
                "account key-disable " + key.id(), key.id(), state -> !isEnabled(state, key)),
            AccountApi.DISABLE_ACCESS_KEY.of(Account.FIRST_ADMINISTRATOR, key.id()),
            new AccountApi.DisableRequest(Optional.empty()))
        .isPresent();
  }

  private static boolean isEnabled(ClusterState state, AccessKey key) {
    return state
        .account(Account.FIRST_ADMINISTRATOR)
        .flatMap(account -> account.accessKey(key.id()))
        .filter(Account.StoredAccessKey::enabled)
        .isPresent();
  }

  @Override
  public void checkAtEnd() throws InterruptedException {
    for (AccessKey key : keys) {
      for (SimulatedSite site : world.cluster().sites()) {
        assertThat(world.operator().knowledge().accepts(site, key))
            .as("whether %s accepts access key %s", site, key.id())
            .contains(isEnabled(world.state(), key));
      }
    }
  }
}
