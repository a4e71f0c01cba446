/** The management port, which serves metrics and health. */
@NullMarked
package io.sealift.agent.server.management;

import org.jspecify.annotations.NullMarked;
