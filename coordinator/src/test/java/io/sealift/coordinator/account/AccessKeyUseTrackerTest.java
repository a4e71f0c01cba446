package io.sealift.coordinator.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.policy.account.AccountCommandValidator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.Account;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountRole;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AccessKeyUseTrackerTest {
  @Test
  void theJournalGetsOneUseOfABusyKeyInAnHour() {
    Account.StoredAccessKey key = new Account.StoredAccessKey("ak-host", "sealed", true);
    Account account =
        new Account(new AccountId("acme"), AccountRole.OPERATOR, List.of(key), Instant.EPOCH);
    ClusterStateReplica replica = new ClusterStateReplica();
    replica.apply(account.key(), account);
    List<AccountCommand.RecordKeyUses> sent = new ArrayList<>();
    CommandSender engine =
        (caller, trace, command, accessKeyId, conditions) -> {
          AccountCommand.RecordKeyUses uses = (AccountCommand.RecordKeyUses) command;
          sent.add(uses);
          replica
              .read(state -> AccountCommandValidator.recordUses(state, uses))
              .put()
              .forEach(use -> replica.apply(use.key(), use));
          return new CompletableFuture<>();
        };
    AccessKeyUseTracker uses = new AccessKeyUseTracker();

    for (int minute = 0; minute < 150; minute++) {
      uses.recordUse(CallerIdentity.of(account, key), Instant.EPOCH.plusSeconds(60L * minute));
      uses.flush(replica, engine);
    }

    assertThat(sent).hasSize(3);
    replica.visit(state ->
        assertThat(new AccessKeyUseTracker().lastUsedAt(state, key.id()))
            .contains(Instant.EPOCH.plusSeconds(7200)));
  }
}
