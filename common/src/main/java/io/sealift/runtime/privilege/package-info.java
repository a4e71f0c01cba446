/**
 * Keeps other users from borrowing root's rights. A user who can write a directory can replace any
 * name in it with a link, between root's check and root's use (CWE-367). So below such a directory,
 * root acts as that user ({@link io.sealift.runtime.privilege.EffectiveUser}), reads through open
 * directories ({@link io.sealift.runtime.privilege.SymlinkSafeFile}), or refuses ({@link
 * io.sealift.runtime.privilege.RootPathChecks}). See docs/dev/design/security.md.
 */
@NullMarked
package io.sealift.runtime.privilege;

import org.jspecify.annotations.NullMarked;
