/**
 * The block port, which sends segments and patches to other agents. It is plain HTTP, because its
 * payload is already encrypted, so the kernel can send files with {@code sendfile}.
 */
@NullMarked
package io.sealift.agent.server.block;

import org.jspecify.annotations.NullMarked;
