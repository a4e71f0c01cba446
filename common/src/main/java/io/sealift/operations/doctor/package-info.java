/**
 * Health checks shared by {@code sealift doctor} and the agents, and the redaction of secrets from
 * their reports. Nothing here changes the machine.
 */
@NullMarked
package io.sealift.operations.doctor;

import org.jspecify.annotations.NullMarked;
