/** Disks on this machine: files, block devices and NBD exports, with their holes and locks. */
@NullMarked
package io.sealift.client.disk;

import org.jspecify.annotations.NullMarked;
