/** Makes this machine a server or a site: its certificates, settings and services. */
@NullMarked
package io.sealift.cli.setup;

import org.jspecify.annotations.NullMarked;
