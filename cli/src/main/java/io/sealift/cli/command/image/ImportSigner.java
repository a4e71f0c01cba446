package io.sealift.cli.command.image;

import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.trust.PublisherSigningKey;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.publisher.PublisherStatement;
import java.io.IOException;
import java.util.Optional;

/**
 * Signs the version that an import creates. The version number and the inherited boot facts are
 * fetched from the coordinator, but the name and the digest always come from the client. Each
 * signature is printed before it is sent. Not thread-safe.
 */
final class ImportSigner {
  /**
   * The maximum number of signing attempts. A retry is needed whenever a concurrent import takes
   * the version number.
   */
  private static final int MAX_ATTEMPTS = 10;

  private final ApiClient client;
  private final AccountId account;
  private final PublisherSigningKey key;
  private final UserMessages messages;

  /** Sends a request to the coordinator. */
  interface Sender {
    ImportAnswer send(ImportRequest request) throws IOException, InterruptedException;
  }

  ImportSigner(
      ApiClient client, AccountId account, PublisherSigningKey key, UserMessages messages) {
    this.client = client;
    this.account = account;
    this.key = key;
    this.messages = messages;
  }

  /**
   * Whether the request matches an existing version that this SSH key has already signed, or needs
   * no signature because it is outdated. It can be called before the disks are hashed.
   */
  boolean hasSigned(ImportRequest request) throws IOException, InterruptedException {
    ImportAnswer check = client.call(TransferApi.CHECK_IMPORT, request);
    return isOutdated(check)
        || check
            .toSign()
            .filter(toSign -> toSign.signers().contains(key.fingerprint()))
            .isPresent();
  }

  /**
   * Signs and sends an import request, which must already contain the disks' digests. Signs again
   * if another import has taken the version's number meanwhile.
   */
  ImportAnswer send(ImportRequest request, Sender sender)
      throws IOException, InterruptedException, CommandFailure {
    ImportAnswer check = client.call(TransferApi.CHECK_IMPORT, request);
    if (isOutdated(check)) {
      return sender.send(request);
    }
    PublisherStatement statement = statementOf(request, check);
    for (int attempt = 1; ; attempt++) {
      String signature = key.sign(statement).armored();
      messages.accept(signedMessage(statement, key));
      try {
        return sender.send(request.withSignature(Optional.of(signature)));
      } catch (RestFailure e) {
        if (!e.is(RefusalReason.SIGNATURE_MISMATCH)) {
          throw e;
        }
        if (attempt == MAX_ATTEMPTS) {
          throw CommandFailure.failed(
              "other imports of %s keep taking its next number; repeat the command, or disable their access key"
                  .formatted(request.name()),
              e);
        }
        statement =
            validateNextStatement(
                statement, statementOf(request, client.call(TransferApi.CHECK_IMPORT, request)));
      }
    }
  }

  /**
   * Checks and returns {@code next}, the statement that the coordinator wants signed because
   * another import took the version number in {@code refused}. The two must be equal except for a
   * higher version number. Otherwise a compromised head office could get any content signed.
   */
  private PublisherStatement validateNextStatement(
      PublisherStatement refused, PublisherStatement next) throws CommandFailure {
    String version = refused.name() + ":" + refused.version();
    if (next.version() <= refused.version()
        || !next.owner().equals(refused.owner())
        || !next.build().isSameAs(refused.build())) {
      throw CommandFailure.failed(
          "--sign: the head office has refused the signature of %s, and now asks for one of: %s. If nobody has just changed %s, it may be compromised"
              .formatted(version, next.text(), refused.name()));
    }
    messages.warn(
        "the head office says that another import has taken %s; signing again".formatted(version));
    return next;
  }

  private static boolean isOutdated(ImportAnswer check) {
    return check.outcome() == ImportAnswer.Outcome.OLDER_VERSION;
  }

  private PublisherStatement statementOf(ImportRequest request, ImportAnswer check)
      throws CommandFailure {
    ImportAnswer.ToSign toSign =
        check
            .toSign()
            .orElseThrow(() ->
                CommandFailure.refused(
                    "--sign: this access key may not add signatures; leave the option out"));
    if (!request.build().matches(toSign.build())
        || !account.equals(toSign.owner())
        || request.version().orElse(toSign.version()) != toSign.version()) {
      throw CommandFailure.refused(
          "--sign: the head office asks for the signature of another build than yours, which was"
              + " not made. Tell your administrator, because it may be compromised");
    }
    return new PublisherStatement(toSign.owner(), request.name(), toSign.version(), toSign.build());
  }

  static String signedMessage(PublisherStatement statement, PublisherSigningKey key) {
    return "signed %s/%s:%d (%s) with %s"
        .formatted(
            statement.owner(),
            statement.name(),
            statement.version(),
            formatBootFacts(statement.build()),
            key.fingerprint());
  }

  /** Formats the boot facts, such as {@code UEFI, x86_64, Debian}. */
  static String formatBootFacts(Build build) {
    return String.join(
        ", ",
        build.bootMode().orElse(Build.DEFAULT_BOOT_MODE),
        build.architecture().orElse(Build.DEFAULT_ARCHITECTURE),
        build.platform().orElse(Build.DEFAULT_PLATFORM));
  }
}
