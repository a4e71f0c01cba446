/**
 * Disk image files of hypervisors: checks their type, decides whether they are safe to read, and
 * converts or writes them with {@code qemu-img}.
 *
 * <p>Every file is untrusted, because an image can name a backing file, and so expose other files
 * of this machine. As in OpenStack's format inspector, Sealift parses the headers itself before
 * {@code qemu-img} sees them. The conversion then runs in a bubblewrap sandbox where available
 * (docs/dev/design/images.md).
 */
@NullMarked
package io.sealift.client.format;

import org.jspecify.annotations.NullMarked;
