/**
 * The base, arguments and failure messages of commands that call a coordinator. Also the commands
 * that list, show and copy several kinds of objects, and those without a group below this package.
 */
@NullMarked
package io.sealift.cli.command;

import org.jspecify.annotations.NullMarked;
