/** AES-256-GCM, and the cipher of a user's transfer. */
@NullMarked
package io.sealift.cipher;

import org.jspecify.annotations.NullMarked;
