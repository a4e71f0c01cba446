/**
 * The recovery key, the files of backups, and how long a holder keeps them. The roles decide what a
 * backup contains, and when it is made. {@code docs/reference/formats.md} defines the files.
 */
@NullMarked
package io.sealift.operations.backup;

import org.jspecify.annotations.NullMarked;
