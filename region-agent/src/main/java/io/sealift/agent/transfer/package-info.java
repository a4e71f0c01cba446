/**
 * Signed HTTP requests between agents, including downloads of encrypted segments. Does not handle
 * data keys.
 */
@NullMarked
package io.sealift.agent.transfer;

import org.jspecify.annotations.NullMarked;
