/** Signs and renews the cluster's certificates, and warns before they expire. */
@NullMarked
package io.sealift.coordinator.certificate;

import org.jspecify.annotations.NullMarked;
