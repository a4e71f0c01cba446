/**
 * Sealift itself: clusters and agents in this process, and the cases that measure them. Does not
 * know other programs.
 */
@NullMarked
package io.sealift.benchmark.product;

import org.jspecify.annotations.NullMarked;
