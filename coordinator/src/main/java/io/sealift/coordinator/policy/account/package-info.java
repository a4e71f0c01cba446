/**
 * Validates changes of accounts, access keys and join tokens, and restricts scoped access keys.
 * Authentication belongs in {@code coordinator.account}.
 */
@NullMarked
package io.sealift.coordinator.policy.account;

import org.jspecify.annotations.NullMarked;
