/**
 * Sends only changed data: one sender, one receiver and their messages, for copies, imports and
 * exports. Has no sockets. Only indexes start threads.
 */
@NullMarked
package io.sealift.delta;

import org.jspecify.annotations.NullMarked;
