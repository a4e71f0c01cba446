/** Transfers disks between this machine and the agents of a region. */
@NullMarked
package io.sealift.client.transfer;

import org.jspecify.annotations.NullMarked;
