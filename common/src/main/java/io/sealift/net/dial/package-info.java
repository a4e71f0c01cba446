/**
 * Decides how a connection is opened: to which address, and through which proxy. What is said on
 * the connection, and whom TLS trusts, does not belong here.
 */
@NullMarked
package io.sealift.net.dial;

import org.jspecify.annotations.NullMarked;
