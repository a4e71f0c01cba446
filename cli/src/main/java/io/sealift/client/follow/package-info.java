/** Keeps a template on a host's platform equal to a region's latest version. */
@NullMarked
package io.sealift.client.follow;

import org.jspecify.annotations.NullMarked;
