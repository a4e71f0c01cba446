/** Fetches a segment from another region's agents, on a long link over many connections. */
@NullMarked
package io.sealift.agent.pull;

import org.jspecify.annotations.NullMarked;
