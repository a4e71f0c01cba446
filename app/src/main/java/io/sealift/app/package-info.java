/**
 * The program's start. It adds the commands that set up and run sites to those of the command line.
 */
@NullMarked
package io.sealift.app;

import org.jspecify.annotations.NullMarked;
