package io.sealift.api;

import java.util.List;

/**
 * The problems that the caller may see.
 *
 * @param problems those that need a person are first
 */
public record ProblemsJson(List<Problem> problems) {}
