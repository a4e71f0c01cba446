/**
 * {@code backup} and {@code restore}: find the parts of this machine, and save or restore each. The
 * roles know the content of their files.
 */
@NullMarked
package io.sealift.site.backup;

import org.jspecify.annotations.NullMarked;
