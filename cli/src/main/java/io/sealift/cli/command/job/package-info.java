/** The commands that show, follow and change jobs and operations. Other commands start them. */
@NullMarked
package io.sealift.cli.command.job;

import org.jspecify.annotations.NullMarked;
