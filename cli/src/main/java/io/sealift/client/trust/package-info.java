/**
 * End-to-end checks of images, so that hosts need not trust the head office. As with Git's SSH
 * commit signing, a publisher signs a version with {@code ssh-keygen -Y sign}, and a host verifies
 * the signature against a local file of public keys. The signed digest covers the disks' digests,
 * which cover every block.
 */
@NullMarked
package io.sealift.client.trust;

import org.jspecify.annotations.NullMarked;
