/** Copies the journal to a file and back. Only a restore interprets the records. */
@NullMarked
package io.sealift.coordinator.backup;

import org.jspecify.annotations.NullMarked;
