/**
 * The commands that bring a running cluster back in order after a loss. The backup commands are in
 * {@code command.backup}.
 */
@NullMarked
package io.sealift.cli.command.recovery;

import org.jspecify.annotations.NullMarked;
