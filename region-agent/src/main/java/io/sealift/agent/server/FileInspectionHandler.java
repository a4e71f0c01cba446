package io.sealift.agent.server;

import io.sealift.agent.importexport.FileRefusedException;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.agent.transfer.TicketGate;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FileInspection;
import io.sealift.protocol.FoundFile;
import io.sealift.ticket.TransferTicket;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Inspects files of the exchange directory for a coordinator. Each request needs a ticket. */
record FileInspectionHandler(TicketGate gate, Optional<ImportExportDirectory> exchange) {
  static final String PATH = "/v1/file-inspections";

  FileInspection.Result handle(HttpServerRequest request, byte[] body) throws HttpRefusalException {
    TransferTicket.InspectFiles ticket = gate.require(request, TransferTicket.InspectFiles.class);
    FileInspection wanted = TicketGate.body(ticket.bodySha256(), body, FileInspection.class);
    if (wanted.files().size() > FileInspection.MAX_DISKS) {
      throw new HttpRefusalException(
          400, "an inspection has at most %d files".formatted(FileInspection.MAX_DISKS));
    }
    return exchange
        .map(present -> inspect(present, wanted))
        .orElseGet(
            () -> problem(FileInspection.Kind.NO_DIRECTORY, 0, "there is no exchange directory"));
  }

  private static FileInspection.Result inspect(
      ImportExportDirectory exchange, FileInspection wanted) {
    List<FoundFile> found = new ArrayList<>();
    try {
      if (wanted.bucket().isPresent()) {
        exchange.files().requireBucket(wanted.account(), wanted.bucket().get());
      }
      if (wanted.format().isPresent()) {
        exchange.requireExportFormat(wanted.format().get());
      }
      for (BucketFile file : wanted.files()) {
        found.add(exchange.inspect(file));
      }
    } catch (FileRefusedException e) {
      return problem(e.kind(), found.size(), String.valueOf(e.getMessage()));
    }
    return new FileInspection.Result(found, Optional.empty());
  }

  private static FileInspection.Result problem(FileInspection.Kind kind, int index, String reason) {
    return new FileInspection.Result(
        List.of(), Optional.of(new FileInspection.Problem(kind, index, reason)));
  }
}
