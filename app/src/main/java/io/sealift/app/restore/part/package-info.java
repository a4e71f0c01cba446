/**
 * An opened backup, and the interface of the parts that are restored from it. Keeps out the roles,
 * and the content of their files.
 */
@NullMarked
package io.sealift.app.restore.part;

import org.jspecify.annotations.NullMarked;
