/**
 * Sends every kind of command to the real deciders from random states, and checks the listed
 * consequences against what happens. The agents are fakes, so a seed takes about a second. Faults
 * of networks and processes belong in {@code workload} and {@code model}.
 */
@NullMarked
package io.sealift.system.simulation.request;

import org.jspecify.annotations.NullMarked;
