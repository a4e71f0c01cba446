package io.sealift.coordinator.command;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Webhook;
import io.sealift.protocol.api.AccountRole;
import io.sealift.runtime.json.JsonFlag;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command that changes accounts, access keys, resource groups or webhooks. The secrets in these
 * commands are encrypted.
 */
public sealed interface AccountCommand extends Command {
  /** Creates an account with its first key. Only for administrators. Outcome: the account's id. */
  record CreateAccount(String accountId, AccountRole role, NewKey key) implements AccountCommand {}

  /** Adds a key to an account. Only for administrators. Outcome: the key's id. */
  record AddAccessKey(
      String accountId,
      NewKey key,
      Optional<AccessScope> scope,
      Optional<Instant> expiresAt,
      Optional<String> description,
      @JsonFlag boolean kafka)
      implements AccountCommand {}

  /**
   * Records when access keys were last used; the map's keys are access key ids. Coordinators send
   * this command automatically, without a user's request.
   */
  record RecordKeyUses(Map<String, Instant> lastUses) implements AccountCommand {}

  /**
   * Enables, disables or deletes a key. Only for administrators. Outcome: the key's id.
   *
   * @param successor the key that replaces a disabled one
   */
  record ChangeAccessKey(
      String accountId, String accessKeyId, KeyChange change, Optional<String> successor)
      implements AccountCommand {
    public ChangeAccessKey(String accountId, String accessKeyId, KeyChange change) {
      this(accountId, accessKeyId, change, Optional.empty());
    }
  }

  /** Creates a resource group for the caller's account. Outcome: the group's id. */
  @JsonTypeName("create-resource-group")
  record CreateGroup(String groupId, String name) implements AccountCommand {}

  /** Deletes an empty resource group. Outcome: the group's id. */
  @JsonTypeName("delete-resource-group")
  record DeleteGroup(String groupId) implements AccountCommand {}

  /** Adds a webhook. Only for administrators. Outcome: the webhook's id. */
  record AddWebhook(Webhook webhook) implements AccountCommand {}

  /** Removes a webhook. Only for administrators. Outcome: the webhook's id. */
  record RemoveWebhook(String webhookId) implements AccountCommand {}

  /**
   * Saves a webhook's delivery state after the notifier has sent events. Any events that the engine
   * has queued in the meantime are preserved. Outcome: the webhook's id.
   *
   * @param done the events to remove from the webhook's queue
   */
  record SaveWebhook(Webhook webhook, List<Webhook.Event> done) implements AccountCommand {
    public Webhook appliedTo(Webhook stored) {
      return webhook.withPending(stored.pending()).updateQueue(webhook.pending(), done);
    }
  }

  /**
   * The id and secret of a new access key. The secret is encrypted with the key that all
   * coordinators share.
   */
  record NewKey(String id, String sealedSecret) {}

  /** What a command can do to an access key. */
  enum KeyChange {
    ENABLE,
    DISABLE,
    DELETE
  }
}
