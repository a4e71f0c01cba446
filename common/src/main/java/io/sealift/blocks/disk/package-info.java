/** A disk that is read block by block, and the writer of one segment. */
@NullMarked
package io.sealift.blocks.disk;

import org.jspecify.annotations.NullMarked;
