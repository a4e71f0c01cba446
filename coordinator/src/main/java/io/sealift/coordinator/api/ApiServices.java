package io.sealift.coordinator.api;

import io.sealift.coordinator.access.KafkaAccessProvisioner;
import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.api.rest.CopyDryRunChecker;
import io.sealift.coordinator.audit.ClusterAuditLog;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.problem.CoordinatorHealth;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.tunnel.ClusterTunnels;
import io.sealift.model.IdSource;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.schedule.RoleRuntime;
import io.soabase.recordbuilder.core.RecordBuilder;

/** The services that the API uses. */
@RecordBuilder
public record ApiServices(
    String coordinatorId,
    CoordinatorDataDirectory dataDirectory,
    CommandSender commands,
    ClusterStateReplica replica,
    JobArchive archive,
    LiveAgents agents,
    ProgressAggregator progress,
    Authenticator authenticator,
    AccessKeyFactory accessKeys,
    TicketSigner tickets,
    CopyDryRunChecker dryRun,
    CatalogPolicy catalogPolicy,
    int maxTargets,
    CompletionWaiter waiter,
    CoordinatorAuditLogger auditLogger,
    ClusterAuditLog auditLog,
    CoordinatorHealth health,
    KafkaAccessProvisioner kafkaAccess,
    ClusterCertificates certificates,
    ClusterBackupService backups,
    IdSource ids,
    RoleRuntime runtime,
    ClusterTunnels tunnels) {}
