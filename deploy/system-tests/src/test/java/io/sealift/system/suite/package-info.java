/** Tests of the table of suites, and of the script that chooses suites for CI. */
@NullMarked
package io.sealift.system.suite;

import org.jspecify.annotations.NullMarked;
