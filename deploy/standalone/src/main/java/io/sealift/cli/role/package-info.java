/**
 * The commands that run something themselves: a whole cluster, one role, or the demonstration. Also
 * the backup of an agent's key ring, which acts on that role's files. Keeps out how roles work.
 */
@NullMarked
package io.sealift.cli.role;

import org.jspecify.annotations.NullMarked;
