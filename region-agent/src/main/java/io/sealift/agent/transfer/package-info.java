/**
 * Signed calls between agents, the client that pulls sealed segments, and the rate limits. Does not
 * handle data keys.
 */
@NullMarked
package io.sealift.agent.transfer;

import org.jspecify.annotations.NullMarked;
