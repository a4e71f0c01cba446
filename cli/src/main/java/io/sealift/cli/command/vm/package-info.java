/**
 * The commands for the disks of VMs. They start no VM, and read images through {@code
 * client.remote}.
 */
@NullMarked
package io.sealift.cli.command.vm;

import org.jspecify.annotations.NullMarked;
