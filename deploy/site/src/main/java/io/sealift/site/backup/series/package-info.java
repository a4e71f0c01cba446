/**
 * A series of encrypted files for each {@link io.sealift.site.backup.series.Part} of a machine.
 * Keeps out the roles, and the content of their files.
 */
@NullMarked
package io.sealift.site.backup.series;

import org.jspecify.annotations.NullMarked;
