/**
 * Reads a disk block by block, and verifies each block.
 *
 * <p>A disk is divided into segments, and a segment into blocks. Their SHA-256 hashes form a Merkle
 * tree, as in dm-verity: the disk's digest covers {@code DiskHashes}, which covers the {@code
 * BlockHashes} of each segment. So a reader that trusts the digest can verify any single block from
 * an untrusted source. Blocks of zeros are neither hashed nor stored.
 */
@NullMarked
package io.sealift.blocks.disk;

import org.jspecify.annotations.NullMarked;
