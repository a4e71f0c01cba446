/**
 * Reports an agent's health check results, its recent log, and the causes of its downtime to the
 * head office. Other packages implement the checks.
 */
@NullMarked
package io.sealift.agent.diagnosis;

import org.jspecify.annotations.NullMarked;
