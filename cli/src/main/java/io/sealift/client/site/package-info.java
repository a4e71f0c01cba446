/**
 * A host's use of its own site: it finds the agents, proves its access key, and checks the images
 * that they offer. This needs neither a coordinator nor a correct clock.
 */
@NullMarked
package io.sealift.client.site;

import org.jspecify.annotations.NullMarked;
