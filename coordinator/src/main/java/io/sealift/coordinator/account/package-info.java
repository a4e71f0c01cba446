/**
 * Access keys: storage of their secrets, and authentication by signature, token or session. Also
 * checks the scope and the expiry of a key. The rules for accounts are in {@code rules}.
 */
@NullMarked
package io.sealift.coordinator.account;

import org.jspecify.annotations.NullMarked;
