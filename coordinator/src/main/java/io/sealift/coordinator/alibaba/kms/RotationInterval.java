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
  private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,8})([dhms])");
  private static final String INTERVAL = "RotationInterval";

  private RotationInterval() {}

  /**
   * Returns the interval in seconds, or empty if automatic rotation is off.
   *
   * @param flag the parameter that turns automatic rotation on
   */
  static Optional<Long> of(RpcParameters given, String flag) {
    Optional<String> text = given.text(INTERVAL);
    if (!given.flag(flag).orElse(false)) {
      if (text.isPresent()) {
        throw RpcException.invalid(INTERVAL);
      }
      return Optional.empty();
    }
    long seconds = seconds(given.required(INTERVAL));
    if (seconds < KeyRotation.LEAST_INTERVAL_SECONDS
        || seconds > KeyRotation.MOST_INTERVAL_SECONDS) {
      throw RpcException.invalid(INTERVAL);
    }
    return Optional.of(seconds);
  }

  /**
   * Formats a rotation interval as the client wrote it, such as {@code 365d}, because Terraform
   * would report another spelling as a change. Without a matching saved spelling, uses seconds:
   * {@code 31536000s}.
   */
  static String text(long seconds, KeyAttributes profile) {
    return profile.intervalText().filter(text -> seconds(text) == seconds).orElse(seconds + "s");
  }

  /**
   * Stores the client's spelling of the rotation interval (such as {@code 365d}) with the key, so
   * that later responses repeat it. Does nothing if responses already use that spelling. Returns
   * the key's id.
   */
  static CompletionStage<String> keepText(KmsActionContext services, RpcCall call, String keyId) {
    KeyAttributes profile = services.read(state -> KeyAttributes.of(state, new KeyId(keyId)));
    Optional<String> other =
        call.parameters()
            .text(INTERVAL)
            .filter(given -> !given.equals(text(seconds(given), profile)));
    return other.isEmpty()
        ? CompletableFuture.completedFuture(keyId)
        : call.send(new CatalogCommand.KeepIntervalText(keyId, other.get()), done -> keyId);
  }

  private static long seconds(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw RpcException.invalid(INTERVAL);
    }
    return Long.parseLong(form.group(1)) * unit(form.group(2));
  }

  private static long unit(String letter) {
    return switch (letter) {
      case "d" -> 86_400;
      case "h" -> 3_600;
      case "m" -> 60;
      default -> 1;
    };
  }
}
