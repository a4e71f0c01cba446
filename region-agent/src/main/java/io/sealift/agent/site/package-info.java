/**
 * Serves the hosts of a site without a coordinator: the site's view, its durable copy, and the
 * decisions that follow from it. The view is a read-only replica of the site's part of the cluster
 * state. Like a secondary DNS server, the agent answers from its last complete copy while the
 * primary is unreachable, up to an optional time limit. HTTP belongs in {@code server}.
 */
@NullMarked
package io.sealift.agent.site;

import org.jspecify.annotations.NullMarked;
