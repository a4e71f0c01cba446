/** How commands explain themselves: help, examples, shell completion and manual pages. */
@NullMarked
package io.sealift.cli.help;

import org.jspecify.annotations.NullMarked;
