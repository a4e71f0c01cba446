/** Fuzzes the decoders of what sites and hosts send. Files are fuzzed in the module cli. */
@NullMarked
package io.sealift.system.fuzz;

import org.jspecify.annotations.NullMarked;
