/**
 * Foreign disk image files: checks their type, decides whether they are safe to read, and converts
 * them with {@code qemu-img} under limits. Does not handle Sealift's own files.
 */
@NullMarked
package io.sealift.disk.image;

import org.jspecify.annotations.NullMarked;
