/** Checks this build against the recordings of all releases. Upgrades of packages are elsewhere. */
@NullMarked
package io.sealift.system.compatibility;

import org.jspecify.annotations.NullMarked;
