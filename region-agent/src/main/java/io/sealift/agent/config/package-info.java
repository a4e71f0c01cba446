/** The settings of an agent, and their keys in the configuration file. Starts nothing. */
@NullMarked
package io.sealift.agent.config;

import org.jspecify.annotations.NullMarked;
