/**
 * The signatures of those who publish images. They are made with SSH keys, and no machine of the
 * cluster can make one. {@code docs/dev/formats.md} defines them.
 */
@NullMarked
package io.sealift.protocol.publisher;

import org.jspecify.annotations.NullMarked;
