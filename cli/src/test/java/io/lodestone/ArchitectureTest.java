package io.lodestone;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.google.protobuf.ByteString;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The arrows of the house that Maven cannot see, because what a module uses is also on the class
 * path of those who use it.
 */
@Tag("once")
final class ArchitectureTest {
  static final JavaClasses HOUSE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.lodestone");

  @Test
  void arrowsPointDown() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("api")
        .definedBy("io.lodestone.api..")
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
        .whereLayer("proxy")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("console")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("ctl")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("operator")
        .mayOnlyBeAccessedByLayers("cli")
        .whereLayer("replica")
        .mayOnlyBeAccessedByLayers("operator", "console", "cli")
        .whereLayer("inspect")
        .mayOnlyBeAccessedByLayers("backup", "operator", "console", "cli")
        .whereLayer("kubernetes")
        .mayOnlyBeAccessedByLayers("inspect", "console", "ctl", "cli")
        .whereLayer("migrate")
        .mayOnlyBeAccessedByLayers("inspect", "operator", "console", "cli")
        .whereLayer("backup")
        .mayOnlyBeAccessedByLayers("operator", "console", "cli")
        .whereLayer("restore")
        .mayOnlyBeAccessedByLayers("backup", "operator", "console", "ctl", "cli")
        .whereLayer("server")
        .mayOnlyBeAccessedByLayers("proxy", "replica", "migrate", "operator", "cli")
        .whereLayer("raft")
        .mayOnlyBeAccessedByLayers("server", "cli")
        .whereLayer("settings")
        .mayOnlyBeAccessedByLayers(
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
            "cli")
        .whereLayer("tls")
        .mayOnlyBeAccessedByLayers(
            "proxy", "client", "repository", "kubernetes", "server", "backup", "console", "cli")
        .whereLayer("mvcc")
        .mayOnlyBeAccessedByLayers("server", "restore", "replica", "cli")
        .whereLayer("etcdfile")
        .mayOnlyBeAccessedByLayers(
            "server", "restore", "backup", "replica", "migrate", "operator", "ctl", "cli")
        .whereLayer("client")
        .mayOnlyBeAccessedByLayers(
            "proxy",
            "restore",
            "backup",
            "replica",
            "migrate",
            "inspect",
            "operator",
            "console",
            "ctl",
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
        .check(HOUSE);
  }

  @Test
  void packagesFormNoCycles() {
    slices().matching("io.lodestone.(**)").should().beFreeOfCycles().check(HOUSE);
  }

  @Test
  void cloudLibrariesStayInTheObjectStores() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.repository.objects..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("software.amazon..", "io.minio..", "okhttp3..")
        .check(HOUSE);
  }

  /** Projects that embed a store may have pinned Netty 4.1. */
  @Test
  void nothingNeedsTheEventLoopsOfNetty42() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.netty\\..*(IoHandler|IoEventLoop).*")
        .check(HOUSE);
  }

  @Test
  void consensusKnowsNothingOfTheStoreAndRatisStaysInItsPackage() {
    noClasses()
        .that()
        .resideInAPackage("io.lodestone.raft..")
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.lodestone..")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.resideInAPackage("io.lodestone.raft.."))))
        .allowEmptyShould(true)
        .check(HOUSE);
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.raft.ratis")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(HOUSE);
  }

  @Test
  void networkChannelsStayInTheClientAndTheServers() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.lodestone.client..",
            "io.lodestone.sandbox..",
            "io.lodestone.server..",
            "io.lodestone.proxy",
            "io.lodestone.proxy.upstream")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc.netty..", "io.netty..")
        .check(HOUSE);
  }

  @Test
  void theWebServerStaysInTheConsolesWebPackage() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.console.web..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.javalin..", "org.eclipse.jetty..", "gg.jte..")
        .check(HOUSE);
  }

  @Test
  void onlyTheProgramPrints() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.lodestone.cli..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(PrintStream.class)
        .check(HOUSE);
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
        .check(HOUSE);
  }
}
