/**
 * The commands that run a broker, coordinator or agent in the foreground, with their logging. Also
 * restores an agent's key ring from a backup.
 */
@NullMarked
package io.sealift.app.run;

import org.jspecify.annotations.NullMarked;
