package io.sealift.coordinator.command;

import java.util.List;
import java.util.Optional;

/**
 * The conditions under which the engine carries out a command. It checks them in the same decision,
 * so no other change can come between the check and the command.
 *
 * @param dryRun true to list the consequences, and change nothing
 * @param revisions the revisions that the sender has seen; empty if it states none
 * @param consequences the digest of the consequences that the sender has seen
 */
public record Conditions(boolean dryRun, List<String> revisions, Optional<String> consequences) {
  public static final Conditions NONE = new Conditions(false, List.of(), Optional.empty());

  public Conditions {
    revisions = List.copyOf(revisions);
  }

  public Conditions asDryRun() {
    return new Conditions(true, revisions, consequences);
  }
}
