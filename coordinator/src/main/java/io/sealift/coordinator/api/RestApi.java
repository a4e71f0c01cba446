package io.sealift.coordinator.api;

import io.sealift.coordinator.api.rest.AccountsResource;
import io.sealift.coordinator.api.rest.AuditResource;
import io.sealift.coordinator.api.rest.BackupsResource;
import io.sealift.coordinator.api.rest.DownloadsResource;
import io.sealift.coordinator.api.rest.DryRunKeyChecks;
import io.sealift.coordinator.api.rest.HealthAndOpenApiResource;
import io.sealift.coordinator.api.rest.HoldsResource;
import io.sealift.coordinator.api.rest.HostReportsResource;
import io.sealift.coordinator.api.rest.ImageNamesResource;
import io.sealift.coordinator.api.rest.ImagesResource;
import io.sealift.coordinator.api.rest.ImportsResource;
import io.sealift.coordinator.api.rest.JobsResource;
import io.sealift.coordinator.api.rest.JoinResource;
import io.sealift.coordinator.api.rest.KeysResource;
import io.sealift.coordinator.api.rest.OperationsResource;
import io.sealift.coordinator.api.rest.QuotasResource;
import io.sealift.coordinator.api.rest.RecoveryResource;
import io.sealift.coordinator.api.rest.RegionChangesResource;
import io.sealift.coordinator.api.rest.RegionLogsResource;
import io.sealift.coordinator.api.rest.RegionsResource;
import io.sealift.coordinator.api.rest.ResourceGroupsResource;
import io.sealift.coordinator.api.rest.SessionsResource;
import io.sealift.coordinator.api.rest.SharesResource;
import io.sealift.coordinator.api.rest.SnapshotsResource;
import io.sealift.coordinator.api.rest.TransferTicketIssuer;
import io.sealift.coordinator.api.rest.WebhooksResource;
import io.sealift.coordinator.http.CommandGateway;
import io.sealift.coordinator.http.RequestPipeline;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.http.SessionCookie;
import io.sealift.coordinator.problem.ProblemMonitor;
import io.sealift.coordinator.problem.WebhookClient;
import io.sealift.coordinator.problem.WebhookNotifier;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.ImageNameReader;
import io.sealift.coordinator.query.JobLookup;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.runtime.schedule.RoleRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Assembles the REST resources without a listener, and runs the problem monitor that they show.
 * Thread-safe.
 */
public record RestApi(
    ApiServices services, RequestPipeline pipeline, ProblemMonitor problems, WebhookClient webhooks)
    implements AutoCloseable {
  private static final Duration QUEUE_SNAPSHOT_MAX_AGE = Duration.ofMillis(500);

  /** Starts to look for problems, and to notify the webhooks. */
  public static RestApi start(
      ApiServices services,
      Executor workers,
      int maxEventStreams,
      WebhookClient.Transport transport) {
    RoleRuntime runtime = services.runtime();
    var commands = new CommandGateway(services.commands(), workers);
    var pipelineServices =
        new RequestPipeline.Services(
            workers,
            services.replica(),
            commands,
            runtime,
            services.auditLogger(),
            maxEventStreams);
    var localComponents =
        new ProblemMonitor.LocalComponents(
            services.certificates(),
            services.backups(),
            services.health(),
            services.kafkaAccess(),
            services.dataDirectory());
    var regions = new RegionReader(services.agents(), services.progress());
    var problems =
        new ProblemMonitor(
            services.replica(), regions, services.catalogPolicy(), localComponents, runtime);
    var webhooks = new WebhookClient(services.accessKeys().sealer(), services.ids(), transport);
    problems.start(new WebhookNotifier(webhooks, services.commands()), services.coordinatorId());
    return new RestApi(
        services,
        new RequestPipeline(services.authenticator(), pipelineServices),
        problems,
        webhooks);
  }

  Routes emptyRoutes(SessionCookie cookie) {
    return new Routes(pipeline, services.authenticator(), cookie, services.ids());
  }

  /** Returns the routes of all resources, for one listener. */
  public Routes routes(SessionCookie cookie, DryRunKeyChecks.KeyChecker keyChecker) {
    Routes routes = emptyRoutes(cookie);
    CatalogReader catalog = new CatalogReader(services.progress(), services.agents());
    JobReader jobReader =
        new JobReader(services.progress(), services.agents(), QUEUE_SNAPSHOT_MAX_AGE);

    CommandGateway commands = pipeline.services().commands();
    TransferTicketIssuer ticketIssuer =
        new TransferTicketIssuer(
            services.agents(),
            services.tickets(),
            services.ids(),
            services.catalogPolicy(),
            () -> services.replica().read(JournalRevision::journalEpoch));
    JobLookup jobLookup =
        new JobLookup(services.replica(), services.archive(), jobReader, services.runtime());
    DryRunKeyChecks keyChecks = new DryRunKeyChecks(keyChecker);
    RegionReader regions = new RegionReader(services.agents(), services.progress());
    List<String> signingKeys = services.accessKeys().sealer().signer().verifier().encoded();

    new ImagesResource(catalog).addTo(routes);
    new DownloadsResource(ticketIssuer).addTo(routes);
    new SharesResource().addTo(routes);
    new HoldsResource().addTo(routes);
    new JobsResource(services.waiter(), jobLookup, services.dryRun(), keyChecks).addTo(routes);
    new ImportsResource(ticketIssuer).addTo(routes);
    new ImageNamesResource(new ImageNameReader(catalog, jobReader, services.catalogPolicy()))
        .addTo(routes);
    new HostReportsResource(services.agents().hosts()).addTo(routes);
    new SnapshotsResource(catalog).addTo(routes);
    new KeysResource(catalog).addTo(routes);
    new QuotasResource().addTo(routes);
    new AccountsResource(
            services.replica(),
            commands,
            services.accessKeys(),
            services.authenticator().keyUses(),
            services.certificates(),
            services.kafkaAccess())
        .addTo(routes);
    new ResourceGroupsResource(services.ids()).addTo(routes);
    new WebhooksResource(webhooks).addTo(routes);
    new AuditResource(services.auditLog()).addTo(routes);
    new RegionsResource(regions, services.maxTargets(), problems, signingKeys).addTo(routes);
    new RegionChangesResource(services.kafkaAccess()).addTo(routes);
    new JoinResource(
            services.certificates(),
            regions,
            services.authenticator().failureLimiter(),
            services.backups(),
            services.accessKeys(),
            services.tunnels().local())
        .addTo(routes);
    new RegionLogsResource(services.agents().diagnoses()).addTo(routes);
    new RecoveryResource().addTo(routes);
    new BackupsResource(services.backups()).addTo(routes);
    new OperationsResource(catalog, services.archive()).addTo(routes);
    new HealthAndOpenApiResource(services.health()::whyNotReady).addTo(routes);
    new SessionsResource(services.authenticator(), cookie, services.ids()).addTo(routes);
    return routes;
  }

  @Override
  public void close() {
    problems.close();
  }
}
