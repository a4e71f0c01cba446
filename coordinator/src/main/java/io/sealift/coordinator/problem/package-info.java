/**
 * The one list of the cluster's problems. To add a kind of problem, add a {@link
 * io.sealift.coordinator.problem.ProblemCode}, report it in one of the classes {@code *Checks}, and
 * describe it in {@code docs/reference/alerts.md}. Refused requests and failed jobs do not belong
 * here, because they are events and never end.
 *
 * <p>Problems are computed from the current state at each check, like Prometheus alerts. A finding
 * that another one explains is listed under its root cause, similar to Alertmanager's inhibition.
 * Webhooks get the starts and ends of problems, with a delay and hysteresis against flapping.
 */
package io.sealift.coordinator.problem;
