/**
 * Computes the layout of exported files. Reads and writes nothing. Image files from other programs
 * are parsed in {@code client.format}.
 */
@NullMarked
package io.sealift.client.layout;

import org.jspecify.annotations.NullMarked;
