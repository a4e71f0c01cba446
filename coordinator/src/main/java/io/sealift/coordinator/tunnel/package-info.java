/**
 * The server's side of the head office's single port: admits the callers of {@link
 * io.sealift.net.tunnel}, and relays their bytes. It cannot read them, because each protocol inside
 * is encrypted.
 */
@NullMarked
package io.sealift.coordinator.tunnel;

import org.jspecify.annotations.NullMarked;
