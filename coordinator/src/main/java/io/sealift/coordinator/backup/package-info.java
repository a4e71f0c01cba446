/**
 * Makes the head office's backups, exchanges backups with the sites, and restores the journal. The
 * file format is in {@code io.sealift.operations.backup}.
 */
@NullMarked
package io.sealift.coordinator.backup;

import org.jspecify.annotations.NullMarked;
