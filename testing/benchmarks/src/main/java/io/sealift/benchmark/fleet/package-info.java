/**
 * A head office and thirty real branches behind NAT, with releases and faults. Counts bytes, lines
 * and problems.
 */
@NullMarked
package io.sealift.benchmark.fleet;

import org.jspecify.annotations.NullMarked;
