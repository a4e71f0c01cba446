/**
 * Describes new blocks by the bytes of an older version. The sender finds similar data and makes
 * <em>units</em>, and the receiver applies them. Knows no sockets, keys of stores or threads.
 */
@NullMarked
package io.sealift.blocks.patch;

import org.jspecify.annotations.NullMarked;
