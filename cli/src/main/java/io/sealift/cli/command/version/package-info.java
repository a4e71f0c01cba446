/**
 * The commands about versions, their shares and replication rules. Commands that move disks are in
 * {@code image}.
 */
@NullMarked
package io.sealift.cli.command.version;

import org.jspecify.annotations.NullMarked;
