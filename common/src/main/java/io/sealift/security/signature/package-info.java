/** Signatures of requests with an account's access key. Does not know the accounts. */
@NullMarked
package io.sealift.security.signature;

import org.jspecify.annotations.NullMarked;
