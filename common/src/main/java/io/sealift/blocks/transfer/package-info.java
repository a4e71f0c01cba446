/**
 * Transfers a segment with as few bytes as possible. Copies, imports and exports share this sender,
 * receiver and their messages.
 *
 * <p>The receiver drives the transfer, as in zsync. It gets the segment's block hashes, reuses the
 * blocks that it has, asks for a patch if the link is slow, and fetches the remaining blocks whole.
 * It verifies each block before writing it. This package opens no sockets, and starts no threads.
 */
@NullMarked
package io.sealift.blocks.transfer;

import org.jspecify.annotations.NullMarked;
