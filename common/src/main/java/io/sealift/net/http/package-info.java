/** The blocking HTTP client for agents' block ports. Agents and the command line use it. */
@NullMarked
package io.sealift.net.http;

import org.jspecify.annotations.NullMarked;
