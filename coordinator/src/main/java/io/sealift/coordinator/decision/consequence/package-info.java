/**
 * Lists the consequences of a request by comparing the state before and after it, and prevents
 * those that are not its purpose. It changes nothing else, and knows no API.
 */
@NullMarked
package io.sealift.coordinator.decision.consequence;

import org.jspecify.annotations.NullMarked;
