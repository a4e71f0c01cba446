/** The certificates of the control port, which agents pin. Stores nothing. */
@NullMarked
package io.sealift.agent.certificate;

import org.jspecify.annotations.NullMarked;
