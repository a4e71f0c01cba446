/**
 * Local files and directories: durable writes, temporary files, free space and resources in jars.
 * Does not know their content.
 */
@NullMarked
package io.sealift.file;

import org.jspecify.annotations.NullMarked;
