/** The commands that list and show the objects of the catalogue, and delete snapshots from it. */
@NullMarked
package io.sealift.cli.command.catalog;

import org.jspecify.annotations.NullMarked;
