/**
 * {@code backup} and {@code restore}: find the parts of this machine, and keep a series of
 * encrypted files for each part. The roles know the content of their files.
 */
@NullMarked
package io.sealift.cli.backup;

import org.jspecify.annotations.NullMarked;
