/** Changes the settings of regions, and describes them. */
@NullMarked
package io.sealift.cli.command.region;

import org.jspecify.annotations.NullMarked;
