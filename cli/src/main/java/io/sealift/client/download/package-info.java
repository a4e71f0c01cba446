/**
 * Downloads the file of an import, and checks files against checksums. Nothing here parses a disk
 * image or calls a cluster.
 */
@NullMarked
package io.sealift.client.download;

import org.jspecify.annotations.NullMarked;
