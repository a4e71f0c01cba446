/**
 * Adds and removes sites: the region in the cluster, and its machine's certificates, settings and
 * services.
 */
@NullMarked
package io.sealift.site.setup;

import org.jspecify.annotations.NullMarked;
