/** The commands about encryption keys. Access keys are in {@code account}. */
@NullMarked
package io.sealift.cli.command.key;

import org.jspecify.annotations.NullMarked;
