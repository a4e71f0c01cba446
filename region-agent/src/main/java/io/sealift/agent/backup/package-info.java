/**
 * Sends the key ring's backups to the head office, and stores the head office's backups at this
 * site. A coordinator triggers both transfers.
 */
@NullMarked
package io.sealift.agent.backup;

import org.jspecify.annotations.NullMarked;
