/**
 * Delta encoding: describes the blocks of a new disk by the bytes of an older version, the delta
 * base.
 *
 * <p>As in rsync, the sender finds reusable data by the fingerprints of the base's pages, so it
 * does not need the base itself. Content-defined anchors find data that has moved by any offset. As
 * in VCDIFF (RFC 3284), a patch is a sequence of independent windows, with instructions to copy old
 * bytes, write zeros or insert new bytes. A sender that has the base also compresses the new bytes
 * against similar old pages, like {@code zstd --patch-from}.
 *
 * <p>Patches are untrusted: the receiver verifies every resulting block. This package opens no
 * sockets, starts no threads, and has no data keys.
 */
@NullMarked
package io.sealift.blocks.patch;

import org.jspecify.annotations.NullMarked;
