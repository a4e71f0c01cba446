/**
 * Decides which changes follow from a command, a report or the passing of time. The packages below
 * decide one topic each. This code does no I/O and reads no clock. Times and random ids are passed
 * in as parameters.
 */
@NullMarked
package io.sealift.coordinator.job;

import org.jspecify.annotations.NullMarked;
