/**
 * Makes the head office's backups, exchanges backups with the sites, and restores the journal. The
 * file format is in {@code io.sealift.operations.backup}.
 *
 * <p>Each backup is a full, signed file, encrypted to a public recovery key, as with age or GnuPG:
 * no machine can read it. The sites keep the head office's backup, and the head office keeps the
 * backups of their key rings. A reconciliation loop, like a Kubernetes controller, compares the
 * files that each holder reports with the cluster's state, and makes or sends the missing ones. So
 * a lost message or a restart needs no special handling.
 */
@NullMarked
package io.sealift.coordinator.backup;

import org.jspecify.annotations.NullMarked;
