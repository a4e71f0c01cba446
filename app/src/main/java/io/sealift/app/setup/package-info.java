/**
 * Adds and removes sites: the region in the cluster, its topics, and its machine's certificates and
 * settings.
 */
@NullMarked
package io.sealift.app.setup;

import org.jspecify.annotations.NullMarked;
