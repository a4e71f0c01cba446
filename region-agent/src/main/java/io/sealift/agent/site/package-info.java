/**
 * Serves the hosts of a site without a coordinator: the site's view, its durable copy, and the
 * decisions that follow from it. HTTP belongs in {@code server}.
 */
@NullMarked
package io.sealift.agent.site;

import org.jspecify.annotations.NullMarked;
