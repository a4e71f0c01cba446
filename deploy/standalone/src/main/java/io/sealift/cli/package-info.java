/**
 * The command line: its list of commands, and the program's start. The commands are in the packages
 * below.
 */
@NullMarked
package io.sealift.cli;

import org.jspecify.annotations.NullMarked;
