/**
 * The entry point of {@code sealift}. It combines the client commands of the {@code cli} module
 * with the commands that set up and run sites.
 */
@NullMarked
package io.sealift.app;

import org.jspecify.annotations.NullMarked;
