/**
 * The recovery key that opens backups, its successors, and the keys that sign backups. The files of
 * backups belong in {@code operations.backup}.
 */
@NullMarked
package io.sealift.security.recovery;

import org.jspecify.annotations.NullMarked;
