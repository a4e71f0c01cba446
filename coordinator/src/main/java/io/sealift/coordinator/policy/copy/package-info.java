/** Validates copy requests, and chooses their source and delta base. Starts no job. */
@NullMarked
package io.sealift.coordinator.policy.copy;

import org.jspecify.annotations.NullMarked;
