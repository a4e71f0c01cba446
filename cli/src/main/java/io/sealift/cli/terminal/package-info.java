/** The output of commands: results, tables and progress. Contains no requests. */
@NullMarked
package io.sealift.cli.terminal;

import org.jspecify.annotations.NullMarked;
