/**
 * Computes the layout of exported files. Reads and writes nothing. Foreign files belong in {@code
 * disk.image}.
 */
package io.sealift.disk.layout;
