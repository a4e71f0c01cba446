/** Copies the journal to a file and back. The decisions after a restore are in {@code job}. */
@NullMarked
package io.sealift.coordinator.backup;

import org.jspecify.annotations.NullMarked;
