/** Restores the head office's machine from one backup. The coordinator makes the backups. */
@NullMarked
package io.sealift.app.restore;

import org.jspecify.annotations.NullMarked;
