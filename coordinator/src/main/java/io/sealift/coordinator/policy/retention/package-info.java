/** Decides which versions must stay, and whether an image may be deleted. Deletes nothing. */
@NullMarked
package io.sealift.coordinator.policy.retention;

import org.jspecify.annotations.NullMarked;
