/** Facts about tickets: whom they convince and whom not. Keeps out transfer. */
@NullMarked
package io.sealift.security.ticket;

import org.jspecify.annotations.NullMarked;
