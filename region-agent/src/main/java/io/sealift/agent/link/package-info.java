/** Probes the links to other regions. */
@NullMarked
package io.sealift.agent.link;

import org.jspecify.annotations.NullMarked;
