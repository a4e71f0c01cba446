package io.sealift.coordinator.alibaba.kms;

import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.model.KeyId;
import io.sealift.protocol.message.KeyRotation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats the KMS parameter for the time between automatic key rotations, for example
 * {@code 365d}.
 */
final class RotationInterval {
  private static final Pattern PATTERN = Pattern.compile("([1-9][0-9]{0,8})([dhms])");
  private static final String PARAMETER = "RotationInterval";

  private RotationInterval() {}

  /**
   * Returns the interval in seconds, or empty if automatic rotation is off.
   *
   * @param flagName the parameter that turns automatic rotation on
   */
  static Optional<Long> of(RpcParameters parameters, String flagName) {
    Optional<String> text = parameters.text(PARAMETER);
    if (!parameters.flag(flagName).orElse(false)) {
      if (text.isPresent()) {
        throw RpcException.invalid(PARAMETER);
      }
      return Optional.empty();
    }
    long seconds = parseSeconds(parameters.required(PARAMETER));
    if (seconds < KeyRotation.MIN_INTERVAL_SECONDS || seconds > KeyRotation.MAX_INTERVAL_SECONDS) {
      throw RpcException.invalid(PARAMETER);
    }
    return Optional.of(seconds);
  }

  /**
   * Formats a rotation interval as the client wrote it, such as {@code 365d}, because Terraform
   * would report another spelling as a change. Without a matching saved spelling, uses seconds:
   * {@code 31536000s}.
   */
  static String format(long seconds, KeyAttributes attributes) {
    return attributes
        .intervalText()
        .filter(text -> parseSeconds(text) == seconds)
        .orElse(seconds + "s");
  }

  /**
   * Stores the client's spelling of the rotation interval (such as {@code 365d}) with the key, so
   * that later responses repeat it. Does nothing if responses already use that spelling. Returns
   * the key's id.
   */
  static CompletionStage<String> saveSpelling(
      KmsActionContext context, RpcCall call, String keyId) {
    KeyAttributes attributes = context.read(state -> KeyAttributes.of(state, new KeyId(keyId)));
    Optional<String> newSpelling =
        call.parameters()
            .text(PARAMETER)
            .filter(spelling -> !spelling.equals(format(parseSeconds(spelling), attributes)));
    return newSpelling.isEmpty()
        ? CompletableFuture.completedFuture(keyId)
        : call.send(new CatalogCommand.KeepIntervalText(keyId, newSpelling.get()), done -> keyId);
  }

  private static long parseSeconds(String text) {
    Matcher matcher = PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw RpcException.invalid(PARAMETER);
    }
    return Long.parseLong(matcher.group(1)) * secondsPerUnit(matcher.group(2));
  }

  private static long secondsPerUnit(String letter) {
    return switch (letter) {
      case "d" -> 86_400;
      case "h" -> 3_600;
      case "m" -> 60;
      default -> 1;
    };
  }
}
