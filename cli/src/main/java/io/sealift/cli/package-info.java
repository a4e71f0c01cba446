/** The command line's list of commands. The commands are in the packages below. */
@NullMarked
package io.sealift.cli;

import org.jspecify.annotations.NullMarked;
