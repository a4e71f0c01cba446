/**
 * An opened backup, and the interface of the parts that are restored from it. The code that
 * restores a particular role's files is in other packages.
 */
@NullMarked
package io.sealift.app.restore.part;

import org.jspecify.annotations.NullMarked;
