package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/** Verifies the signature of a copy request on Kafka. Called on the engine's thread. */
@FunctionalInterface
public interface CopyRequestAuthenticator {
  /** The name of a copy request in access rules and in the audit log, whatever the prefix is. */
  String ACTION = "kafka:" + Topics.DEFAULT.copyRequests();

  /**
   * Returns the account that signed the request.
   *
   * @param headers the record's headers as UTF-8 text
   * @throws MessageFormatException with the reason if the signature is missing or invalid; a {@link
   *     Denied} if the signer is known
   */
  AccountId authenticate(ClusterState state, Map<String, String> headers, byte[] value, Instant now)
      throws MessageFormatException;

  /**
   * Thrown if the signature is valid, but the access key may not make this request now. If the key
   * lacks a right, the cause is a {@code RefusedException}.
   */
  final class Denied extends MessageFormatException {
    private final String account;

    public Denied(AccountId account, Exception reason) {
      super(
          String.valueOf(reason.getMessage()),
          Objects.requireNonNullElse(reason.getCause(), reason));
      this.account = account.value();
    }

    AccountId account() {
      return new AccountId(account);
    }
  }
}
