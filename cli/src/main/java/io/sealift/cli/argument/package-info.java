/** Reads the arguments that several commands share, and finds the objects that they name. */
@NullMarked
package io.sealift.cli.argument;

import org.jspecify.annotations.NullMarked;
