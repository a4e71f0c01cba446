/**
 * Tells the head office the doctor's result, the recent log, and why the agent was away. The checks
 * are elsewhere.
 */
@NullMarked
package io.sealift.agent.diagnosis;

import org.jspecify.annotations.NullMarked;
