/**
 * The changes that the APIs request from the engine, as they are sent on sealift.commands.
 *
 * <p>Commands are inputs of a replicated state machine. Any coordinator may send one, but only the
 * owner of the engine decides it, in the package {@code decision}. The sender then reads the
 * command's <em>outcome</em> from the journal: either a refusal, or a short text such as the id of
 * a new job.
 */
@NullMarked
package io.sealift.coordinator.command;

import org.jspecify.annotations.NullMarked;
