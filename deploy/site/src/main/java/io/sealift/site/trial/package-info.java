/** The commands that run a whole cluster in one process: {@code up} and {@code demo}. */
@NullMarked
package io.sealift.site.trial;

import org.jspecify.annotations.NullMarked;
