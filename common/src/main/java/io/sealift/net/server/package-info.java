/**
 * Decides which connections a server keeps, and for how long, and who gets other places. Does not
 * handle requests. It is the only package of this module that uses Vert.x.
 */
@NullMarked
package io.sealift.net.server;

import org.jspecify.annotations.NullMarked;
