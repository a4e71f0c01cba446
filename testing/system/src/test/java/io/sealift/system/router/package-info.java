/** Clusters behind bad routers. Tests that need systemd or a package do not belong here. */
@NullMarked
package io.sealift.system.router;

import org.jspecify.annotations.NullMarked;
