/**
 * What an agent gets from its machine and its network, which a simulation can replace. Holds no
 * state of a region.
 */
@NullMarked
package io.sealift.agent.environment;

import org.jspecify.annotations.NullMarked;
