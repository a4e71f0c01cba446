package io.sealift.system.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the rules of docs/dev/design/security.md in the package {@code privilege}. Read it before
 * you extend a list.
 */
@Tag("gate")
class PrivilegeRulesTest {
  /** The classes of commands that open paths themselves, after the reason why root may do that. */
  private static final String CHECKED =
      """
      from SymlinkSafeFile: Checksum DiskFile DiskFileRange ImageInspector ConcatenatedInputStream SandboxInputNbdServer QemuImageLock
      from SymlinkSafeFile: ImportFormatResolver BackingFile
      from PathConverter: ExportOutputOptions DiskCreationTransaction BlockDeviceWriter PartialExportFile FilePermissionCopier SocketFile
      from PathConverter: DemoCommand DemoImage DemoScenario TrialDirectoryGuard VmDiskFile
      after RootPathChecks: ClusterFinder TrialClusterStartupLock SiteLoginStore KafkaAdminOptions KnownSitesCache
      after RootPathChecks: ResumableDownload DownloadDirectory NativeTempDirectoryCheck PartialDownload SavedContexts
      in the checked cache: TemplateDiskCache HookScriptPlatform FollowEntryRemover IncusPlatform OciRegistryPlatform TarFile
      in the checked cache: InheritedSettings CachedDisk LastFollowResult PatternPass ProxmoxPlatform DiskDownload FollowedImageDownloader
      after RootPathChecks: DirectoryPlatform
      in a checked site, or as its user: BrokerStorage FreePortFinder JournalRestorer
      in a checked site, or as its user: MachineLayout Role BackedUpSiteFiles SettingsFile
      new temporary files: SingleClientNbdServer QemuImg StoreSettingsChange BackupDownloader ImportWorkspace OvaArchive PublisherSigningKey
      in /etc, /proc or /sys: BlockDevice DoctorCommand SystemdFollowTimers HostName OutageTracker LocalRegionFinder
      in /etc, /proc or /sys: ProxmoxConfigReader SystemdServices
      in the build or installation: BillOfMaterials ClassTraining ManPages
      """;

  /**
   * Returns the top-level classes of the product that use a member, given as {@code Class.member}.
   */
  private static Stream<String> usersOf(String members, String packages) {
    return ArchitectureTest.ALL.stream()
        .filter(type -> type.getPackageName().matches("io.sealift." + packages))
        .filter(type ->
            type.getAccessesFromSelf().stream()
                .map(PrivilegeRulesTest::name)
                .anyMatch(name -> name.matches(members)))
        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""));
  }

  private static Stream<String> usersOf(String members) {
    return usersOf(members, "(?!benchmark).*");
  }

  private static String name(JavaAccess<?> access) {
    return access.getTargetOwner().getSimpleName() + "." + access.getName();
  }

  @Test
  void onlyOneClassPreparesPrograms() {
    assertThat(usersOf("ProcessBuilder.(<init>|command)|Runtime.exec"))
        .containsOnly("Subprocesses");
  }

  @Test
  void ownersAndModesChangeOnlyAtCheckedPaths() {
    assertThat(
            usersOf(
                "Files?.set(Owner|Attribute|PosixFilePermissions|\\w+able)|\\w+AttributeView.set(Owner|ResultGroup|AccessKeyRestrictions|Acl)"))
        .containsOnly(
            "ServiceUser",
            "AtomicFile", // This one and the next three ask RootPathChecks first.
            "DirectoryPlatform",
            "Directories",
            "NativeTempDirectoryCheck",
            "FilePermissionCopier", // This one and the next have their paths from PathConverter.
            "SocketFile",
            "SecretOutput"); // Standard output, which is open already.
  }

  /** The set-up acts as the user of the services, except in these classes. */
  @Test
  void fewClassesReturnToRoot() {
    assertThat(usersOf("EffectiveUser.(asRoot|enterRoot)"))
        .containsOnly(
            "EffectiveUser",
            "Subprocesses",
            "JoinCommand", // This one and the next: root's login.
            "ServerInitCommand",
            "MachineLayout", // Settings, and directories below those of root.
            "PasswordCommand", // The credentials of systemd.
            "RestoreContext", // This one and the next: the backups that the user has named.
            "SealedBackup",
            "SystemdServices", // This one and the next: systemd.
            "SystemCommandRunner");
  }

  /** All others use AtomicFile, Directories and SymlinkSafeFile, which ask RootPathChecks. */
  @Test
  void commandsOpenOnlyCheckedPathsThemselves() {
    assertThat(
            usersOf(
                "Files.(new\\w+(Stream|Channel|Reader|Writer)|read(All\\w+|String)|write\\w*|lines|copy|move|delete\\w*|create\\w+)|FileChannel.open|RandomAccessFile.<init>",
                "(cli|client|app)\\b.*"))
        .containsOnly(CHECKED.replaceAll(".*: ", "").split("\\s+"));
  }
}
