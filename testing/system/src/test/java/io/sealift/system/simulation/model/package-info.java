/**
 * Many users send conflicting requests to the real roles during 90 seconds of dense faults.
 * Reference models check each batch of the journal.
 */
@NullMarked
package io.sealift.system.simulation.model;

import org.jspecify.annotations.NullMarked;
