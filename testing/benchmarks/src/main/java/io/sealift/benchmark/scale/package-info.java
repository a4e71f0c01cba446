/**
 * The limits of a large cluster: many images, regions, agents and waiting copies. Does not know
 * other programs.
 */
@NullMarked
package io.sealift.benchmark.scale;

import org.jspecify.annotations.NullMarked;
