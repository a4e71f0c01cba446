package io.sealift.agent.kms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.WrappedKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The promises of a catalogue, and of the wrapper that obeys it. Its clock stands at {@link #NOW}.
 */
public abstract class KmsContract extends KeyWrapperContract {
  protected static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  protected static final KeyId KEY = new KeyId("key-1");
  protected static final KeyReference CUSTOMER = KeyReference.of(KEY);

  /** A new and empty key service. */
  protected abstract Kms kms();

  @Override
  protected KeyWrapper wrapper() {
    return kms();
  }

  @ParameterizedTest
  @ValueSource(strings = {"alias/sealift/storage", "alias/acs/ecs"})
  void theRegionsOwnKeysExistFromTheStartAndServeEverybody(String reference) throws KmsException {
    Kms kms = kms();
    KeyReference key = new KeyReference(reference);
    List<KeyDescription> atStart = kms.list();

    WrappedKey first = wrapOnce(kms, key, OWNER);
    WrappedKey second = wrapOnce(kms, key, STRANGER);

    assertThat(second.keyId()).isEqualTo(first.keyId());
    assertThat(atStart)
        .hasSize(2)
        .filteredOn(described -> described.keyId().equals(first.keyId()))
        .singleElement()
        .satisfies(described -> assertThat(described.owner()).isEmpty())
        .satisfies(described -> assertThat(described.region()).isEqualTo(REGION))
        .satisfies(described -> assertThat(described.state()).isEqualTo(KeyState.ENABLED));
  }

  @Test
  void aGeneratedDataKeyUnwrapsToItself() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);

    try (GeneratedDataKey dataKey = kms.generateDataKey(CUSTOMER, OWNER, CONTEXT);
        DataKey unwrapped = kms.unwrap(dataKey.wrapped(), CONTEXT)) {
      assertThat(bytesOf(unwrapped)).isEqualTo(bytesOf(dataKey.dataKey())).hasSize(32);
      assertThat(dataKey.wrapped().keyId()).isEqualTo(KEY);
    }
  }

  @Test
  void aWrappedKeyDoesNotOpenUnderAnotherKeyOrVersion() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    WrappedKey wrapped = wrapOnce(kms, KeyReference.DEFAULT, OWNER);

    assertRefused(
        FailureCode.KEY_NOT_FOUND,
        () -> kms.unwrap(new WrappedKey(KEY, 1, wrapped.blob()), CONTEXT));
    assertRefused(
        FailureCode.KEY_NOT_FOUND,
        () -> kms.unwrap(new WrappedKey(wrapped.keyId(), 2, wrapped.blob()), CONTEXT));
  }

  @Test
  void anUnknownKeyIsNotFound() {
    Kms kms = kms();

    assertRefused(FailureCode.KEY_NOT_FOUND, () -> kms.generateDataKey(CUSTOMER, OWNER, CONTEXT));
    assertRefused(
        FailureCode.KEY_NOT_FOUND, () -> kms.unwrap(new WrappedKey(KEY, 1, "AA=="), CONTEXT));
    assertRefused(FailureCode.KEY_NOT_FOUND, () -> change(kms, KeyAction.DISABLE, OWNER));
  }

  @Test
  void anotherAccountNeitherUsesNorChangesAKey() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);

    assertRefused(FailureCode.KEY_FOREIGN, () -> kms.generateDataKey(CUSTOMER, STRANGER, CONTEXT));
    for (KeyAction action : KeyAction.values()) {
      assertRefused(FailureCode.KEY_FOREIGN, () -> change(kms, action, STRANGER));
    }
    assertThat(customerKeys(kms))
        .singleElement()
        .extracting(KeyDescription::owner)
        .isEqualTo(Optional.of(OWNER));
  }

  @Test
  void nobodyChangesTheRegionsOwnKeys() throws KmsException {
    Kms kms = kms();
    KeyId storage = wrapOnce(kms, KeyReference.DEFAULT, OWNER).keyId();

    for (KeyAction action : KeyAction.values()) {
      assertRefused(
          FailureCode.KEY_FOREIGN,
          () -> kms.change(task(action, storage, OWNER, "", Optional.empty())));
    }
  }

  @Test
  void aDisabledKeyNeitherWrapsNorUnwrapsUntilItIsEnabled() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    WrappedKey wrapped = wrapOnce(kms, CUSTOMER, OWNER);

    assertThat(change(kms, KeyAction.DISABLE, OWNER).state()).isEqualTo(KeyState.DISABLED);
    assertRefused(FailureCode.KEY_DISABLED, () -> kms.generateDataKey(CUSTOMER, OWNER, CONTEXT));
    assertRefused(FailureCode.KEY_DISABLED, () -> kms.unwrap(wrapped, CONTEXT));

    assertThat(change(kms, KeyAction.ENABLE, OWNER).state()).isEqualTo(KeyState.ENABLED);
    kms.unwrap(wrapped, CONTEXT).close();
  }

  @Test
  void onlyAnExistingVersionOfAnEnabledKeyIsUsable() throws KmsException {
    Kms kms = kms();
    assertThat(kms.isUsable(KEY, 1)).isFalse();
    create(kms, KEY, OWNER);
    assertThat(kms.isUsable(KEY, 1)).isTrue();
    assertThat(kms.isUsable(KEY, 2)).isFalse();
    change(kms, KeyAction.DISABLE, OWNER);
    assertThat(kms.isUsable(KEY, 1)).isFalse();
  }

  @Test
  void aKeyScheduledForDeletionServesNobody() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    WrappedKey wrapped = wrapOnce(kms, CUSTOMER, OWNER);

    KeyDescription described =
        kms.change(task(KeyAction.SCHEDULE_DELETION, KEY, OWNER, "", Optional.of(7)));

    assertThat(described.state()).isEqualTo(KeyState.PENDING_DELETION);
    assertThat(described.deletionAt()).contains(NOW.plus(Duration.ofDays(7)));
    assertRefused(
        FailureCode.KEY_PENDING_DELETION, () -> kms.generateDataKey(CUSTOMER, OWNER, CONTEXT));
    assertRefused(FailureCode.KEY_PENDING_DELETION, () -> kms.unwrap(wrapped, CONTEXT));
    assertRefused(FailureCode.KEY_PENDING_DELETION, () -> change(kms, KeyAction.ENABLE, OWNER));
    assertRefused(FailureCode.KEY_PENDING_DELETION, () -> change(kms, KeyAction.DISABLE, OWNER));
  }

  @Test
  void aDeletionCanBeCancelled() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    WrappedKey wrapped = wrapOnce(kms, CUSTOMER, OWNER);
    change(kms, KeyAction.SCHEDULE_DELETION, OWNER);

    KeyDescription described = change(kms, KeyAction.CANCEL_DELETION, OWNER);

    assertThat(described.state()).isEqualTo(KeyState.ENABLED);
    assertThat(described.deletionAt()).isEmpty();
    kms.unwrap(wrapped, CONTEXT).close();
  }

  @Test
  void aDisabledKeyStaysDisabledWhenItsDeletionIsCancelled() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    change(kms, KeyAction.DISABLE, OWNER);
    change(kms, KeyAction.SCHEDULE_DELETION, OWNER);
    KeyDescription scheduledAgain = change(kms, KeyAction.SCHEDULE_DELETION, OWNER);

    KeyDescription cancelled = change(kms, KeyAction.CANCEL_DELETION, OWNER);

    assertThat(scheduledAgain.formerState()).contains(KeyState.DISABLED);
    assertThat(cancelled.state()).isEqualTo(KeyState.DISABLED);
    assertThat(cancelled.deletionAt()).isEmpty();
    assertRefused(FailureCode.KEY_DISABLED, () -> kms.generateDataKey(CUSTOMER, OWNER, CONTEXT));
  }

  @Test
  void everyChangeMayBeRepeated() throws KmsException {
    Kms kms = kms();
    for (KeyAction action :
        List.of(
            KeyAction.CREATE,
            KeyAction.DISABLE,
            KeyAction.ENABLE,
            KeyAction.SCHEDULE_DELETION,
            KeyAction.CANCEL_DELETION)) {
      KeyDescription once = change(kms, action, OWNER);
      assertThat(change(kms, action, OWNER))
          .usingRecursiveComparison()
          .ignoringFields("revision")
          .isEqualTo(once);
    }
  }

  @Test
  void aTaskThatComesAgainLateUndoesNothing() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    TaskMessage.ChangeKey disable = task(KeyAction.DISABLE, KEY, OWNER, "", Optional.empty());
    kms.change(disable);
    change(kms, KeyAction.ENABLE, OWNER);

    assertThat(kms.change(disable).state()).isEqualTo(KeyState.ENABLED);
  }

  @Test
  void creatingAnExistingKeyKeepsIt() throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);
    WrappedKey wrapped = wrapOnce(kms, CUSTOMER, OWNER);

    KeyDescription described =
        kms.change(task(KeyAction.CREATE, KEY, OWNER, "another text", Optional.empty()));

    assertThat(described.description()).isEqualTo("my key");
    kms.unwrap(wrapped, CONTEXT).close();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 6, 367})
  void aWaitingPeriodOutOfRangeIsRefused(int days) throws KmsException {
    Kms kms = kms();
    create(kms, KEY, OWNER);

    assertThatThrownBy(
            () -> kms.change(task(KeyAction.SCHEDULE_DELETION, KEY, OWNER, "", Optional.of(days))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("7 to 366 days");
  }

  @Test
  void keysAreListedInTheOrderOfTheirIds() throws KmsException {
    Kms kms = kms();
    create(kms, new KeyId("key-b"), OWNER);
    create(kms, new KeyId("key-a"), STRANGER);

    assertThat(customerKeys(kms))
        .extracting(KeyDescription::keyId)
        .containsExactly(new KeyId("key-a"), new KeyId("key-b"));
  }

  /** A task of its own. */
  protected static TaskMessage.ChangeKey task(
      KeyAction action,
      KeyId keyId,
      AccountId account,
      String description,
      Optional<Integer> deletionDays) {
    TaskHeader head =
        new TaskHeader(
            new TaskId(TaskId.PREFIX + new RandomIdSource().next()),
            1,
            new CopyJobId("j-1"),
            CONTEXT.region());
    return new TaskMessage.ChangeKey(
        head, action, keyId, account, description, deletionDays, Optional.empty());
  }

  protected static KeyDescription create(Kms kms, KeyId keyId, AccountId owner)
      throws KmsException {
    return kms.change(task(KeyAction.CREATE, keyId, owner, "my key", Optional.empty()));
  }

  protected static KeyDescription change(Kms kms, KeyAction action, AccountId account)
      throws KmsException {
    return kms.change(task(action, KEY, account, "my key", Optional.empty()));
  }

  protected static List<KeyDescription> customerKeys(Kms kms) throws KmsException {
    return kms.list().stream().filter(key -> key.owner().isPresent()).toList();
  }
}
