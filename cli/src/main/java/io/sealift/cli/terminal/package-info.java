/**
 * The output of commands: results, progress, error messages and exit codes. Contains no requests.
 */
@NullMarked
package io.sealift.cli.terminal;

import org.jspecify.annotations.NullMarked;
