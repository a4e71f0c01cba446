/** The least processor time that a transfer needs on this machine. Measures no whole transfer. */
@NullMarked
package io.sealift.benchmark.floor;

import org.jspecify.annotations.NullMarked;
