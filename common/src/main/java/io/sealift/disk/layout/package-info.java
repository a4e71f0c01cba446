/**
 * Computes the layout of exported files. Reads and writes nothing. Foreign files belong in {@code
 * disk.image}.
 */
@NullMarked
package io.sealift.disk.layout;

import org.jspecify.annotations.NullMarked;
