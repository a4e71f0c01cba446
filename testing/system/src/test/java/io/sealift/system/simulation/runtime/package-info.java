/** Virtual time, threads and topics, on which real roles run repeatably. Knows no role. */
@NullMarked
package io.sealift.system.simulation.runtime;

import org.jspecify.annotations.NullMarked;
