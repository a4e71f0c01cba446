/** The commands that import, export, serve and verify images. */
@NullMarked
package io.sealift.cli.command.image;

import org.jspecify.annotations.NullMarked;
