/**
 * Digests, which name the plain bytes of disks and images. The lists of hashes below a digest are
 * in {@code io.sealift.blocks.disk}, because coordinators never see them.
 */
@NullMarked
package io.sealift.model.digest;

import org.jspecify.annotations.NullMarked;
