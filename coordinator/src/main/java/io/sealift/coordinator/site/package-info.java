/**
 * Keeps each site's view up to date, so that the site can serve its hosts alone.
 *
 * <p>A view is a read replica of the part of the journal that concerns one region. It is split into
 * pages with content hashes as ids, and a head that lists them, like a Merkle tree of one level.
 * Only changed pages are computed and sent. Agents report the id of their view, and a lasting
 * difference makes the coordinator send the pages that they lack, as in anti-entropy.
 */
@NullMarked
package io.sealift.coordinator.site;

import org.jspecify.annotations.NullMarked;
