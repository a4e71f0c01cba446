/**
 * Gives random access to a region's images, by fetching blocks from its agents on demand.
 *
 * <p>It works like a page cache: an in-memory LRU cache with sequential read-ahead, in which
 * concurrent readers of a block share one request. As on a hard NFS mount, reads wait during an
 * outage. They fail when access is revoked. {@code client.serve} exports these disks over NBD.
 */
@NullMarked
package io.sealift.client.remote;

import org.jspecify.annotations.NullMarked;
