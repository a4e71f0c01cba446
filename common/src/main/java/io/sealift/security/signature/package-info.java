/**
 * Signatures: of requests with an account's access key, and of texts with a role's Ed25519 key.
 * Does not know the accounts.
 */
@NullMarked
package io.sealift.security.signature;

import org.jspecify.annotations.NullMarked;
