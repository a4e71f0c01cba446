/**
 * Keeps a VM template on a host's platform equal to a region's latest version.
 *
 * <p>The model is a level-triggered reconciliation loop, as in a Kubernetes controller. An
 * <em>entry</em> names the image, the region and the platform. A systemd timer runs an idempotent
 * <em>pass</em>, which lists the platform's templates, adds the missing version, moves the entry's
 * name to it, and prunes old templates. The platform holds the state: an ownership tag identifies
 * each template that Sealift created. Like a client of The Update Framework (TUF), a host remembers
 * the newest signed decision, so that a site cannot roll it back by replaying an older one.
 */
@NullMarked
package io.sealift.client.follow;

import org.jspecify.annotations.NullMarked;
