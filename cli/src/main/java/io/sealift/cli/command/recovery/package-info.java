/**
 * The commands that bring a running cluster back in order after a loss. Backup files are in {@code
 * cli.backup}.
 */
@NullMarked
package io.sealift.cli.command.recovery;

import org.jspecify.annotations.NullMarked;
