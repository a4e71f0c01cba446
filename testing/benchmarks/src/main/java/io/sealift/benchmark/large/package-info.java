/** The weekly versions of a large disk, with a process for each role. */
@NullMarked
package io.sealift.benchmark.large;

import org.jspecify.annotations.NullMarked;
