/**
 * Calls the C library of Linux where Java has no API. The callers know what each call means for a
 * disk or a user.
 */
@NullMarked
package io.sealift.runtime.libc;

import org.jspecify.annotations.NullMarked;
