/**
 * Sends only changed data: one sender, one receiver and their messages, for copies, imports and
 * exports. Has no sockets, and starts no threads.
 */
@NullMarked
package io.sealift.blocks.transfer;

import org.jspecify.annotations.NullMarked;
