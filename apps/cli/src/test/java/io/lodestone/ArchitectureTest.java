package io.lodestone;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.InstanceofCheck;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.concurrent.Threads;
import io.lodestone.restore.StreamTransfer;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.rejoin.Rejoin;
import io.lodestone.restore.repair.RepairDecision;
import io.lodestone.restore.repair.RepairListener;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.server.DataDirectorySink;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.time.Instant;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The arrows of the house that Maven cannot see, because what a module uses is also on the class
 * path of those who use it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("ci")
final class ArchitectureTest {
  /** Not static, since it would then fill much of the heap during all later tests of this JVM. */
  private final JavaClasses program =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.lodestone");

  /**
   * Front ends parse, call the entry class of a job, and print. They assemble no job themselves.
   */
  private static final String[] FRONT_ENDS = {
    "io.lodestone.cli..", "io.lodestone.console..", "io.lodestone.operator..", "io.lodestone.ctl.."
  };

  /** The code that works on a member's machine, among other users' files. */
  private static final DescribedPredicate<JavaClass> RUNS_AS_ROOT =
      JavaClass.Predicates.resideInAnyPackage(
          "io.lodestone.restore",
          "io.lodestone.restore.machine..",
          "io.lodestone.restore.recover..",
          "io.lodestone.restore.rejoin..",
          "io.lodestone.restore.repair..",
          "io.lodestone.restore.member..",
          "io.lodestone.restore.peers..",
          "io.lodestone.restore.state..",
          "io.lodestone.restore.swap..",
          "io.lodestone.relocation..");

  private static final DescribedPredicate<JavaClass> PARTS_OF_JOBS =
      assignableTo(RevisionSink.class)
          .or(assignableTo(RevisionStream.class))
          .or(belongToAnyOf(StreamTransfer.class, SelectedKeys.class, KeyRestore.class));

  @Test
  void onlyTestsDependOnDev() throws IOException {
    List<MavenModule> modules = MavenModule.all();
    List<MavenModule> dev = modules.stream().filter(module -> module.isIn("dev")).toList();

    assertThat(modules.stream().filter(module -> !dev.contains(module)))
        .flatMap(module -> module.arrowsTo(dev))
        .isEmpty();
  }

  @Test
  void migratorContainsNothingThatDependsOnOtherJobs() throws IOException {
    List<MavenModule> modules = MavenModule.all();
    List<MavenModule> otherJobs =
        modules.stream()
            .filter(
                job ->
                    job.isIn("backup-agent") || job.isIn("restore") || job.isIn("learner-replica"))
            .toList();

    assertThat(modules.stream().filter(module -> module.isIn("migrator")))
        .isNotEmpty()
        .flatMap(module -> module.arrowsTo(otherJobs))
        .isEmpty();
  }

  @Test
  void arrowsPointDown() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("api")
        .definedBy("io.lodestone.api..")
        .layer("concurrent")
        .definedBy("io.lodestone.concurrent..")
        .layer("json")
        .definedBy("io.lodestone.json..")
        .layer("metrics")
        .definedBy("io.lodestone.metrics..")
        .layer("compare")
        .definedBy("io.lodestone.compare..")
        .layer("peer")
        .definedBy("io.lodestone.peer..")
        .layer("ports")
        .definedBy("io.lodestone.ports..")
        .layer("settings")
        .definedBy("io.lodestone.settings..")
        .layer("tls")
        .definedBy("io.lodestone.tls..")
        .layer("revisions")
        .definedBy("io.lodestone.revisions..")
        .layer("etcdfile")
        .definedBy("io.lodestone.etcdfile..")
        .layer("client")
        .definedBy("io.lodestone.client..")
        .layer("repository")
        .definedBy("io.lodestone.repository..")
        .layer("kubernetes")
        .definedBy("io.lodestone.kubernetes..")
        .layer("sandbox")
        .definedBy("io.lodestone.sandbox..")
        .layer("testkit")
        .definedBy("io.lodestone.testkit..")
        .layer("restore")
        .definedBy("io.lodestone.restore..")
        .layer("auth")
        .definedBy("io.lodestone.auth..")
        .layer("mvcc")
        .definedBy("io.lodestone.mvcc..")
        .layer("raft")
        .definedBy("io.lodestone.raft..")
        .layer("server")
        .definedBy("io.lodestone.server..")
        .layer("backup")
        .definedBy("io.lodestone.backup..")
        .layer("replica")
        .definedBy("io.lodestone.replica..")
        .layer("migrate")
        .definedBy("io.lodestone.migrate..")
        .layer("relocation")
        .definedBy("io.lodestone.relocation..")
        .layer("inspect")
        .definedBy("io.lodestone.inspect..")
        .layer("proxy")
        .definedBy("io.lodestone.proxy..")
        .layer("console")
        .definedBy("io.lodestone.console..")
        .layer("ctl")
        .definedBy("io.lodestone.ctl..")
        .layer("operator")
        .definedBy("io.lodestone.operator..")
        .layer("cli")
        .definedBy("io.lodestone.cli..")
        .whereLayer("cli")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("sandbox")
        .mayOnlyBeAccessedByLayers("testkit", "cli")
        .whereLayer("testkit")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("relocation")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("proxy")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("console")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("ctl")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("operator")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("replica")
        .mayOnlyBeAccessedByLayers("operator", "cli")
        .whereLayer("inspect")
        .mayOnlyBeAccessedByLayers("backup", "operator", "console", "cli")
        .whereLayer("kubernetes")
        .mayOnlyBeAccessedByLayers("restore", "inspect", "console", "ctl", "cli")
        .whereLayer("migrate")
        .mayOnlyBeAccessedByLayers("operator", "console", "relocation", "cli")
        .whereLayer("backup")
        .mayOnlyBeAccessedByLayers("operator", "console", "relocation", "cli")
        .whereLayer("restore")
        .mayOnlyBeAccessedByLayers("backup", "operator", "console", "ctl", "relocation", "cli")
        .whereLayer("concurrent")
        .mayNotAccessAnyLayer()
        .whereLayer("json")
        .mayNotAccessAnyLayer()
        .whereLayer("metrics")
        .mayOnlyAccessLayers("api", "concurrent")
        .whereLayer("peer")
        .mayOnlyBeAccessedByLayers("replica", "migrate")
        .whereLayer("compare")
        .mayOnlyAccessLayers("api", "concurrent", "revisions", "etcdfile", "client")
        .whereLayer("ports")
        .mayOnlyAccessLayers("api", "concurrent", "metrics", "settings", "tls", "revisions")
        .whereLayer("ports")
        .mayOnlyBeAccessedByLayers("server", "proxy", "replica", "migrate", "operator", "cli")
        .whereLayer("server")
        .mayOnlyBeAccessedByLayers("replica", "migrate", "operator", "cli")
        .whereLayer("raft")
        .mayOnlyBeAccessedByLayers("server", "cli")
        .whereLayer("settings")
        .mayOnlyBeAccessedByLayers(
            "peer",
            "ports",
            "proxy",
            "tls",
            "auth",
            "client",
            "repository",
            "kubernetes",
            "restore",
            "server",
            "backup",
            "replica",
            "operator",
            "console",
            "ctl",
            "relocation",
            "cli")
        .whereLayer("tls")
        .mayOnlyBeAccessedByLayers(
            "auth",
            "peer",
            "ports",
            "proxy",
            "client",
            "repository",
            "kubernetes",
            "restore",
            "server",
            "backup",
            "migrate",
            "operator",
            "console",
            "relocation",
            "cli")
        .whereLayer("mvcc")
        .mayOnlyBeAccessedByLayers("server", "restore", "replica", "cli")
        .whereLayer("etcdfile")
        .mayOnlyBeAccessedByLayers(
            "peer",
            "compare",
            "server",
            "restore",
            "backup",
            "replica",
            "migrate",
            "operator",
            "ctl",
            "relocation",
            "cli")
        .whereLayer("client")
        .mayOnlyBeAccessedByLayers(
            "peer",
            "compare",
            "proxy",
            "restore",
            "backup",
            "replica",
            "migrate",
            "inspect",
            "operator",
            "console",
            "ctl",
            "relocation",
            "cli")
        .whereLayer("repository")
        .mayOnlyBeAccessedByLayers(
            "kubernetes",
            "restore",
            "backup",
            "replica",
            "inspect",
            "operator",
            "console",
            "ctl",
            "cli")
        .check(program);
  }

  /**
   * Released types must stay in their package, from which they call features that use them. Only
   * those calls are excused, so no two features depend on each other.
   */
  @Test
  void packagesFormNoCycles() {
    slices().matching("io.lodestone.(**)").should().beFreeOfCycles().check(program);
  }

  @Test
  void automaticRepairIsEnteredOnlyThroughStartupRepair() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.restore.repair")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.lodestone.restore.repair")
                .and(
                    not(
                        belongToAnyOf(
                            StartupRepair.class,
                            RepairListener.class,
                            RepairDecision.class,
                            RepairNote.class))))
        .check(program);
  }

  @Test
  void frontEndsReachRecoveryAndRejoinThroughTheirApi() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.lodestone.restore.[member|peers|state|rejoin]")
                .and(not(belongToAnyOf(Rejoin.class, MemberLogin.class))))
        .check(program);
  }

  @Test
  void jobsDoNotAskWhichPlatformTheyHave() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.restore.machine..")
        .should()
        .accessTargetWhere(
            targetOwner(assignableTo(Installation.Kind.class)).and(not(name("toString"))))
        .orShould(
            ArchConditions.be(
                describe(
                    "testing the type of a service or platform",
                    ArchitectureTest::testsPlatformType)))
        .check(program);
  }

  private static boolean testsPlatformType(JavaClass type) {
    return type.getInstanceofChecks().stream()
        .map(InstanceofCheck::getRawType)
        .anyMatch(assignableTo(Service.class).or(assignableTo(Platform.class)));
  }

  /** {@code DataLocks} opens files only to read. */
  @Test
  void rootChangesFilesOnlyThroughItsOwnPackage() {
    noClasses()
        .that(RUNS_AS_ROOT)
        .and()
        .doNotHaveSimpleName("DataLocks")
        .should()
        .accessTargetWhere(describe("a file is changed by its path", ArchitectureTest::changesFile))
        .check(program);
  }

  private static boolean changesFile(JavaAccess<?> access) {
    return (access.getTargetOwner().getSimpleName() + "." + access.getName())
        .matches(
            "Files\\.(write|create|move|copy|delete|set|newOutputStream|newBufferedWriter).*"
                + "|(Durable|Private|Bulk)Files\\.(?!parent|requireAbsent|isThisUser).*"
                + "|InPlaceDirectory\\.(begin|publish|giveToOwner|delete)"
                + "|(ScratchDirectory\\.create|(Asynchronous)?FileChannel\\.open)"
                + "|(FileOutputStream|FileWriter|RandomAccessFile)\\.<init>"
                + "|File\\.(create|delete|mkdir|renameTo|set).*"
                + "|\\w*File(Attribute|OwnerAttribute)View\\.set.*"
                + "|MoreFiles\\.(delete|touch|create|as\\w+Sink).*");
  }

  /** {@code InstalledRepair} tries Lodestone itself, exactly as root's own unit starts it. */
  @Test
  void rootStartsProgramsOnlyThroughItsOwnPackage() {
    noClasses()
        .that(RUNS_AS_ROOT.or(resideInAPackage("io.lodestone.restore.drill")))
        .and()
        .doNotHaveSimpleName("InstalledRepair")
        .should()
        .accessTargetWhere(describe("a program is started", ArchitectureTest::startsProgram))
        .check(program);
  }

  private static boolean startsProgram(JavaAccess<?> access) {
    return (access.getTargetOwner().getSimpleName() + "." + access.getName())
        .matches("ProcessBuilder\\.<init>|Runtime\\.exec");
  }

  /** A scratch recovery holds the files of all machines, which would raise the agent's memory. */
  @Test
  void agentDoesNotCheckReadiness() {
    noClasses()
        .that()
        .resideInAPackage("io.lodestone.backup..")
        .and()
        .resideOutsideOfPackages("io.lodestone.backup.status", "io.lodestone.backup.setup")
        .should()
        .accessTargetWhere(
            describe(
                "the readiness is checked",
                access ->
                    (access.getTargetOwner().getSimpleName() + "." + access.getName())
                        .matches(
                            "(BackupStatus|RecoveryStatus|RecoveryReadiness)\\.of"
                                + "|(ScratchRecovery|Rehearsal)\\.run")))
        .check(program);
  }

  @Test
  void cloudLibrariesStayInTheObjectStores() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.repository.objects..")
        .and()
        .doNotHaveSimpleName("AwsKmsKey")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("software.amazon..", "io.minio..", "okhttp3..")
        .check(program);
  }

  /** Projects that embed a store may have pinned Netty 4.1. */
  @Test
  void nothingNeedsTheEventLoopsOfNetty42() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.netty\\..*(IoHandler|IoEventLoop).*")
        .check(program);
  }

  @Test
  void consensusKnowsNothingOfTheStoreAndRatisStaysInItsPackage() {
    noClasses()
        .that()
        .resideInAPackage("io.lodestone.raft..")
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.lodestone..")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.resideInAnyPackage(
                            "io.lodestone.raft..", "io.lodestone.concurrent"))))
        .allowEmptyShould(true)
        .check(program);
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.raft.ratis..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(program);
  }

  @Test
  void networkChannelsStayInTheClientAndTheServers() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.lodestone.client..",
            "io.lodestone.sandbox..",
            "io.lodestone.testkit.kine",
            "io.lodestone.ports..",
            "io.lodestone.server..",
            "io.lodestone.proxy",
            "io.lodestone.proxy.upstream")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc.netty..", "io.netty..")
        .check(program);
  }

  @Test
  void theWebServerStaysInTheConsolesWebPackage() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.console.web..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.javalin..", "org.eclipse.jetty..", "gg.jte..")
        .check(program);
  }

  /** Event loops are the exception: Netty's own factory makes their threads. */
  @Test
  void threadsAreMadeOnlyByTheFactory() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.lodestone.concurrent", "io.lodestone.testkit..")
        .should()
        .callConstructorWhere(target(owner(assignableTo(Thread.class))))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(ThreadFactoryBuilder.class, Timer.class)
        .orShould()
        .callCodeUnitWhere(
            describe(
                "a pool is made without a thread factory", ArchitectureTest::makesUnnamedThreads))
        .check(program);
  }

  /**
   * On JDK 25 and two cores it has one thread, in which an embedding program may run a whole job.
   */
  @Test
  void avoidsCallsThatNeedTheCommonPool() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.testkit..")
        .should()
        .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
        .orShould()
        .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
        .orShould()
        .callMethod(CompletableFuture.class, "delayedExecutor", long.class, TimeUnit.class)
        .orShould()
        .callMethod(Process.class, "onExit")
        .orShould()
        .callMethodWhere(
            target(owner(assignableTo(HttpClient.class))).and(target(name("sendAsync"))))
        .check(program);
  }

  /** A seed of the migration's simulation repeats only if these take all time from a scheduler. */
  @Test
  void simulatedCodeHasNoClockOrThreadOfItsOwn() {
    noClasses()
        .that()
        .haveNameMatching(
            "io\\.lodestone\\.migrate\\.(control\\..*|leases\\.(?!LeaseKeepAlive|RenewalStreams).*"
                + "|rollback\\.(Rollback|RollbackRecording|SourceLeases)"
                + "|members\\.(MemberReplacement|Membership|MachineSteps|ConnectionPoller)"
                + "|cutover\\.(ClusterTransition|LateComparison|StatusAfterCutover))")
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethodWhere(
            target(name("sleep")).and(not(target(owner(assignableTo(Scheduler.class))))))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Threads.class, Executors.class, Stopwatch.class, ThreadLocalRandom.class)
        .check(program);
  }

  private static boolean makesUnnamedThreads(JavaCall<?> call) {
    JavaClass owner = call.getTargetOwner();
    boolean makesPool =
        (owner.isEquivalentTo(Executors.class) && call.getName().startsWith("new"))
            || (owner.getName().endsWith("ThreadPoolExecutor")
                && call instanceof JavaConstructorCall);
    return makesPool
        && call.getTarget().getRawParameterTypes().stream()
            .noneMatch(type -> type.isEquivalentTo(ThreadFactory.class));
  }

  /** The reports of make-mirror are meant to end if their output is lost. */
  @Test
  void noPeriodicTaskEndsSilentlyAtItsFirstFailure() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.concurrent")
        .and()
        .doNotHaveSimpleName("MirrorCommand")
        .should()
        .callMethodWhere(target(nameMatching("schedule(AtFixedRate|WithFixedDelay)")))
        .check(program);
  }

  @Test
  void jsonMappersAreMadeOnlyByTheFactory() {
    // By name, since the superclasses of libraries' classes are not imported.
    DescribedPredicate<HasName> mapper = nameMatching("com\\.fasterxml\\..*Mapper");
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.json")
        .should()
        .callConstructorWhere(target(owner(mapper)))
        .orShould()
        .callMethodWhere(target(owner(mapper)).and(target(name("builder"))))
        .check(program);
  }

  @Test
  void onlyTheProgramPrints() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.cli..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(PrintStream.class)
        .check(program);
  }

  /** KeyText shows them; what turns them into text itself puts them into JSON. */
  @Test
  void keysOfUsersAreShownInOneWay() {
    noClasses()
        .that()
        .resideInAPackage("io.lodestone.cli..")
        .and()
        .doNotHaveSimpleName("Report")
        .and()
        .doNotHaveSimpleName("KeyValueFormatOptions")
        .should()
        .callMethod(ByteString.class, "toStringUtf8")
        .check(program);
  }

  /**
   * The restore module lies below the store's, so a front end hands it {@code
   * DataDirectorySink::new}. The next test keeps it from using that sink itself.
   */
  @Test
  void frontEndsKnowNoSinksAndStreams() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .dependOnClassesThat(
            PARTS_OF_JOBS.and(DescribedPredicate.not(belongToAnyOf(DataDirectorySink.class))))
        .check(program);
  }

  @Test
  void frontEndsCallNoSinkAndNoStream() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .callCodeUnitWhere(targetOwner(PARTS_OF_JOBS))
        .check(program);
  }
}
