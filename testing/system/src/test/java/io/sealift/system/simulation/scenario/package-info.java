/**
 * Tests of one story each, with the real roles in virtual time. Tests of Kafka's clients, of
 * sockets and of the command line do not belong here.
 */
@NullMarked
package io.sealift.system.simulation.scenario;

import org.jspecify.annotations.NullMarked;
