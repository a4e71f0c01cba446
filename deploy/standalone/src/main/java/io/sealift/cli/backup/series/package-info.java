/**
 * A series of encrypted files for each {@link io.sealift.cli.backup.series.Part} of a machine.
 * Keeps out the roles, and the content of their files.
 */
@NullMarked
package io.sealift.cli.backup.series;

import org.jspecify.annotations.NullMarked;
