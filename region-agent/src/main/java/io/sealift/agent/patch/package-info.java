/**
 * The patches that this region gives to others: makes each one once, and keeps it as files. If this
 * region has the older version, it computes the delta locally, like xdelta, and all sites share the
 * result. Otherwise a site first sends fingerprints of its pages, as an rsync receiver sends
 * checksums. Patches are only a cache: without one, whole blocks are transferred.
 *
 * <p>This package does not use HTTP. Receiving a patch belongs to {@code pull}.
 */
@NullMarked
package io.sealift.agent.patch;

import org.jspecify.annotations.NullMarked;
