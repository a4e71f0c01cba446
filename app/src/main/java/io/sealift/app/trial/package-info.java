/**
 * A trial cluster: ordinary sites in one directory, whose roles run in one process. Has the
 * commands {@code up} and {@code demo}.
 */
@NullMarked
package io.sealift.app.trial;

import org.jspecify.annotations.NullMarked;
