/**
 * The benchmark program: its cases, and the ratios that they must reach. Other packages do the
 * measuring.
 */
@NullMarked
package io.sealift.benchmark;

import org.jspecify.annotations.NullMarked;
