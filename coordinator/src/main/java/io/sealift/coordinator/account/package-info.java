/**
 * Access keys: storage of their secrets, and authentication by signature, token or session. Also
 * checks the scope and the expiry of a key. The rules for accounts are in {@code rules}.
 *
 * <p>A client signs a canonical form of each request with HMAC, by Alibaba Cloud's {@code
 * ACS3-HMAC-SHA256}, a relative of AWS Signature Version 4. A time window and a nonce, which the
 * coordinators share through Kafka, prevent replays. Bearer tokens (RFC 6750) and browser sessions
 * are self-contained and signed with the key's secret, so any coordinator can check them.
 */
@NullMarked
package io.sealift.coordinator.account;

import org.jspecify.annotations.NullMarked;
