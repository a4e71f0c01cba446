/**
 * The base of commands that call a coordinator: their options, waits and failure messages. The
 * commands are in the packages below.
 */
@NullMarked
package io.sealift.cli.command;

import org.jspecify.annotations.NullMarked;
