package io.sealift.coordinator.alibaba.ecs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.copy.AccountId;
import java.util.UUID;

/**
 * Converts an account to a number, because the interface requires a number and clients cannot read
 * a name. An account always gets the same number.
 */
final class AccountNumber {
  private static final long SIXTEEN_DIGITS = 10_000_000_000_000_000L;

  private AccountNumber() {}

  static long of(AccountId account) {
    UUID hash = UUID.nameUUIDFromBytes(account.value().getBytes(UTF_8));

    return Math.floorMod(hash.getMostSignificantBits(), SIXTEEN_DIGITS);
  }
}
