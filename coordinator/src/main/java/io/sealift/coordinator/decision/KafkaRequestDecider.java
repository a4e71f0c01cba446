package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Conditions;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.decision.consequence.ConsequenceDecider;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.JobControl;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RequestToken;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CancelRequest;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.PartiallyParsedRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides one signed copy or cancel request that a client has written to Kafka. The response is
 * exactly one event, which carries the request's Kafka offset.
 *
 * @param sender the account that has signed the record
 */
record KafkaRequestDecider(
    DecisionContext context, AccountId sender, RefusedRequest.RecordPosition recordPosition)
    implements Decider {
  private static final Map<String, Object> REPEATED = Map.of("repeated", true);

  KafkaRequestResult copy(CopyRequest request) {
    Command.SubmitCopy command = new Command.SubmitCopy(request);
    return decideOrRefuse(
        PartiallyParsedRequest.parseToken(request.requestToken()), command, () -> submit(command));
  }

  KafkaRequestResult cancel(CancelRequest request) {
    var command = new Command.ControlJob(request.cancel(), request.region(), Command.Action.CANCEL);
    return decideOrRefuse(request.requestToken(), command, () -> cancelJob(request, command));
  }

  private CopyJob submit(Command.SubmitCopy command) {
    CopyRequest request = command.request();
    BatchChanges.Savepoint savepoint = changes().savepoint();
    boolean isRepeated = jobs().findByToken(sender, request.requestToken(), request).isPresent();
    CopyJobId id = new CommandDecider(context).copy(sender, command, recordPosition.accessKeyId());
    CopyJob job = state().job(id).orElseThrow();
    if (isRepeated) {
      replayEvents(job);
    }
    changes().addToFirstEvent(savepoint, recordPosition.data());
    return job;
  }

  /**
   * Emits the job's acceptance and results again for a repeated request, because the sender may
   * have missed all earlier events.
   */
  private void replayEvents(CopyJob job) {
    changes().emit(events().accepted(job, job.digest(state())).with(REPEATED));
    for (TargetCopy target : state().targets(job)) {
      if (target.state().isTerminal()) {
        changes().emit(events().target(state(), target, target.bytesTotal()).with(REPEATED));
      }
    }
    if (job.state() != JobState.RUNNING) {
      changes().emit(events().ended(job, job.digest(state())).with(REPEATED));
    }
  }

  /**
   * Cancels the requested job, and emits the response event. As in the REST API, an administrator
   * may cancel the jobs of all accounts.
   */
  private CopyJob cancelJob(CancelRequest request, Command.ControlJob command) {
    boolean isAdministrator =
        state()
            .account(sender)
            .filter(account -> account.role() == AccountRole.ADMINISTRATOR)
            .isPresent();
    CopyJobId id = request.cancel();

    AccountId owner =
        isAdministrator ? state().job(id).map(CopyJob::account).orElse(sender) : sender;
    new JobControl(context)
        .control(new AccountScopedLookup(state(), owner).requireJob(id.value()), command);
    CopyJob job = state().job(id).orElseThrow();
    changes().emit(events().cancelAccepted(sender, request, job).with(recordPosition.data()));
    return job;
  }

  private KafkaRequestResult decideOrRefuse(
      Optional<RequestToken> token, Command command, Supplier<CopyJob> decision) {
    BatchChanges.Savepoint savepoint = changes().savepoint();
    try {
      recordPosition
          .accessKeyId()
          .ifPresent(key -> CopyKeyRestrictions.requireCommand(state(), key, command));
      CopyJob job = decision.get();
      List<Consequence> consequences =
          new ConsequenceDecider(context, savepoint, sender, command)
              .review(Conditions.NONE)
              .consequences();
      if (!consequences.isEmpty()) {
        changes().addToFirstEvent(savepoint, Map.of("consequences", consequences));
      }
      return new KafkaRequestResult.Accepted(job);
    } catch (RefusedException e) {
      changes().undo(savepoint);
      changes()
          .emit(
              events()
                  .refused(
                      new RefusedRequest(recordPosition, Optional.of(sender), token, e.refusal())));
      return new KafkaRequestResult.Refused(e.refusal());
    }
  }
}
