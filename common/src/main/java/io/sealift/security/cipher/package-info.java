/** AES-256-GCM, the cipher of a user's transfer, and encryption under a password. */
@NullMarked
package io.sealift.security.cipher;

import org.jspecify.annotations.NullMarked;
