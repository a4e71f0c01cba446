/** The commands about accounts, access keys and resource groups. */
@NullMarked
package io.sealift.cli.command.account;

import org.jspecify.annotations.NullMarked;
