/**
 * The inside of a raw disk: its partitions, logical volumes, file systems and boot loaders. An
 * import uses them to notice a broken build, and to choose the firmware
 * (docs/dev/design/images.md).
 *
 * <p>Every disk is untrusted, so each read and each loop has a limit. File formats such as qcow2
 * belong to {@code client.format}.
 */
@NullMarked
package io.sealift.client.volume;

import org.jspecify.annotations.NullMarked;
