/**
 * The one list of the cluster's problems. To add a kind of problem, add a {@link
 * io.sealift.coordinator.problem.ProblemCode}, report it in one of the classes {@code *Checks}, and
 * describe it in {@code docs/reference/problems.md}. Refused requests and failed jobs do not belong
 * here, because they are events and never end.
 */
package io.sealift.coordinator.problem;
