/** Disks on this machine: files, block devices and NBD exports, with their holes and locks. */
@NullMarked
package io.sealift.cli.disk;

import org.jspecify.annotations.NullMarked;
