/** Keeps each site's view up to date, so that the site can serve its hosts alone. */
@NullMarked
package io.sealift.coordinator.site;

import org.jspecify.annotations.NullMarked;
