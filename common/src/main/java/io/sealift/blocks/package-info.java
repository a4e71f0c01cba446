/**
 * The data path: reads, verifies and transfers the blocks of disks.
 *
 * <ul>
 *   <li>{@code disk}: blocks, their compression and their Merkle tree
 *   <li>{@code patch}: delta encoding against an older version
 *   <li>{@code transfer}: the sender and the receiver of a segment
 * </ul>
 */
@NullMarked
package io.sealift.blocks;

import org.jspecify.annotations.NullMarked;
