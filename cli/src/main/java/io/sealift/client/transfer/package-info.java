/**
 * Uploads and downloads disks between this machine and a region's agents.
 *
 * <p>An <em>offer</em> names an agent, pins its certificate, and has a short-lived ticket for each
 * disk, much like a presigned URL. Segments move in parallel, and each is retried separately with a
 * new offer, as in a multipart upload. As in rsync, the receiver reuses the data that it already
 * has. Every block is verified against the disk's digest, the root of a Merkle tree.
 */
@NullMarked
package io.sealift.client.transfer;

import org.jspecify.annotations.NullMarked;
