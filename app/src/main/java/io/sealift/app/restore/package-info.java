/**
 * Restores the head office's machine from one backup. The coordinator makes the backups.
 *
 * <p>A backup consists of parts: settings with certificates, the journal, and key rings. Settings
 * come first, because they locate the others. Each part restores only missing data, so a restore is
 * idempotent. A restored journal waits for an administrator's confirmation.
 */
@NullMarked
package io.sealift.app.restore;

import org.jspecify.annotations.NullMarked;
