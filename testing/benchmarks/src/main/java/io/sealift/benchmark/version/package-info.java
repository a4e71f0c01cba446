/**
 * Versions of a small Debian disk, and other programs that send only their differences. Does not
 * contain copies by Sealift.
 */
@NullMarked
package io.sealift.benchmark.version;

import org.jspecify.annotations.NullMarked;
