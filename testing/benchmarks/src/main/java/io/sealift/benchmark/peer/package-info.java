/**
 * The programs that people could use instead of Sealift, run as their manuals recommend. Does not
 * know Sealift.
 */
@NullMarked
package io.sealift.benchmark.peer;

import org.jspecify.annotations.NullMarked;
