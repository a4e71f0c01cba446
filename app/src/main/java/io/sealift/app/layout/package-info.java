/**
 * The files of a site: where they are, who may use them, and the settings and services of its
 * roles. Keeps out commands.
 */
@NullMarked
package io.sealift.app.layout;

import org.jspecify.annotations.NullMarked;
