/**
 * The files of a site: where they are, who may use them, and the settings and services of its
 * roles. This package contains no commands.
 */
@NullMarked
package io.sealift.app.layout;

import org.jspecify.annotations.NullMarked;
