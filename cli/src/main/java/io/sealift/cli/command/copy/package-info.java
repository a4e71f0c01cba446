/** The commands that request a copy. */
@NullMarked
package io.sealift.cli.command.copy;

import org.jspecify.annotations.NullMarked;
