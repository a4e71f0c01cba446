/** Turns the client's exceptions into messages and exit codes. Prints nothing. */
@NullMarked
package io.sealift.client.failure;

import org.jspecify.annotations.NullMarked;
