/** Real coordinators in a simulation, and the parts of Kafka that only they use. */
@NullMarked
package io.sealift.system.simulation.office;

import org.jspecify.annotations.NullMarked;
