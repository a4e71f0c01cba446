/**
 * Local files and directories: durable writes, temporary files, free space and resources in jars.
 * Does not know their content.
 */
@NullMarked
package io.sealift.runtime.file;

import org.jspecify.annotations.NullMarked;
