/**
 * An agent's place in its region: its addresses, its store's registration, and whether it may work.
 * Runs no task.
 */
@NullMarked
package io.sealift.agent.membership;

import org.jspecify.annotations.NullMarked;
