/**
 * Sends only what changed: one sender, one receiver and their messages, for copies, imports and
 * exports. Has no sockets. Only indexes have threads of their own.
 */
@NullMarked
package io.sealift.delta;

import org.jspecify.annotations.NullMarked;
