package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.objects.ObjectStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import picocli.CommandLine;

/** Every change is an {@link Operation}: commands use the runner, and only acts write. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("ci")
final class OperationsTest {
  /**
   * These change no cluster and no repository. At most they write a file that they are given, or
   * the result of a check.
   */
  private static final Set<String> QUESTIONS =
      Set.of(
          "backup describe",
          "backup diff",
          "backup export",
          "backup files",
          "backup get",
          "backup history",
          "backup list",
          "backup verify",
          "console hash-password",
          "inspect",
          "inspect history",
          "migrate plan",
          "migrate status",
          "migrate verify",
          "proxy status",
          "replica status",
          "replica verify",
          "restore plan",
          "status");

  /**
   * These run until they are stopped or their input ends, or follow the rules of etcd's programs or
   * of shells.
   */
  private static final Set<String> SERVICES =
      Set.of(
          "backup agent",
          "completion",
          "console",
          "ctl",
          "demo",
          "gateway",
          "operator",
          "operator worker",
          "proxy",
          "remote",
          "replica",
          "store");

  private static final Pattern CHANGING_RPC =
      Pattern.compile(
          "(?i)(get)?(put|deleteRange|compact|leaseGrant|leaseRevoke|defragment|moveLeader"
              + "|downgrade|member(Add|Remove|Update|Promote)|auth(En|Dis)able"
              + "|(user|role)(Add|Delete|Change|Grant|Revoke)\\w*"
              + "|pause|resume|rollForward|promote|hold\\w*|release\\w*|switch\\w*)(Method)?");

  /** Calls that write, but change nothing that a user has. */
  private static final Set<String> HARMLESS =
      Set.of(
          // Whoever meets damage leaves a note, so that the agent takes a new base.
          "CheckResults.addDamage",
          // A snapshot file is read through a temporary repository.
          "RepositoryOrSnapshot.fill",
          // These write to scratch folders of this machine.
          "DownloadCache.release",
          "SurvivingMember.export",
          // It deletes only parts that the same writer has uploaded.
          "RepositoryWriter.close");

  /** Not static, since it would then fill much of the heap during all later tests of this JVM. */
  private final JavaClasses program =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.lodestone");

  private final Map<String, JavaMethod> commands = new TreeMap<>();

  OperationsTest() {
    addCommands(Commands.all(new Lodestone(new Shutdown())));
  }

  private void addCommands(CommandLine line) {
    if (line.getCommand() instanceof Callable<?> command && program.contain(command.getClass())) {
      String name = line.getCommandSpec().qualifiedName().replaceFirst("lodestone ", "");
      commands.put(name, program.get(command.getClass()).getMethod("call"));
    }
    line.getSubcommands().values().forEach(this::addCommands);
  }

  @Test
  void changingCommandsGoThroughTheRunner() {
    assertThat(commands.keySet()).containsAll(QUESTIONS).containsAll(SERVICES);
    assertThat(commands.keySet())
        .filteredOn(name -> !QUESTIONS.contains(name) && !SERVICES.contains(name))
        .hasSizeGreaterThan(30)
        .filteredOn(
            name -> CallGraph.chain(commands.get(name), OperationsTest::runs, Set.of()).isEmpty())
        .as("commands that are neither questions nor services, and do not call Runner.run")
        .isEmpty();
  }

  @Test
  void commandsReturnNoExitCode() {
    assertThat(commands.keySet())
        .filteredOn(name -> !commands.get(name).getRawReturnType().isEquivalentTo(Ending.class))
        .containsExactly("ctl");
  }

  @Test
  void questionsReachNoWriter() {
    assertThat(writesOf(QUESTIONS.stream().map(commands::get)))
        .allMatch(chain -> chain.matches("BackupVerifyCommand.* CheckResults.*"));
  }

  @Test
  void plansAndProofsReachNoWriter() {
    assertThat(writesOf(Stream.concat(steps("plan"), steps("prove")))).isEmpty();
  }

  @Test
  void findsTheWritersOfActs() {
    assertThat(writesOf(steps("act"))).hasSizeGreaterThan(15);
  }

  @Test
  void plansHoldNoWriter() {
    assertThat(
            program.get(Plan.class).getAllSubclasses().stream()
                .flatMap(plan -> plan.getFields().stream())
                .filter(
                    field ->
                        field.getAllInvolvedRawTypes().stream()
                            .anyMatch(
                                type ->
                                    Stream.of(AutoCloseable.class, Operation.class)
                                        .anyMatch(type::isAssignableTo))))
        .as("connections, repositories, stores and operations in plans")
        .isEmpty();
  }

  @Test
  void actsRunOnlyAfterTheCheckOfTheirHarms() {
    assertThat(
            Stream.concat(steps("act"), program.get(Operation.class).getMethods().stream())
                .filter(method -> method.getName().equals("act"))
                .flatMap(act -> act.getAccessesToSelf().stream())
                .filter(call -> !call.getOriginOwner().isEquivalentTo(Operation.class))
                // An operation may be made of others, whose harms its own plan has.
                .filter(call -> !call.getOrigin().getName().equals("act"))
                .map(call -> call.getDescription()))
        .isEmpty();
  }

  private Stream<JavaMethod> steps(String name) {
    return program.get(Operation.class).getAllSubclasses().stream()
        .flatMap(operation -> operation.getMethods().stream())
        .filter(method -> method.getName().equals(name));
  }

  private static List<String> writesOf(Stream<JavaMethod> starts) {
    return starts
        .flatMap(start -> CallGraph.chain(start, OperationsTest::writes, HARMLESS).stream())
        .sorted()
        .toList();
  }

  private static boolean runs(JavaCodeUnitAccess<?> call) {
    return call.getTargetOwner().isEquivalentTo(Runner.class) && call.getName().equals("run");
  }

  /** Whether the call changes a repository or a cluster. */
  private static boolean writes(JavaCodeUnitAccess<?> call) {
    JavaClass owner = call.getTargetOwner();
    if (owner.isAssignableTo(ObjectStore.class)) {
      return Set.of("create", "overwrite", "delete", "replaceIfUnchanged").contains(call.getName());
    }
    if (owner.isEquivalentTo(EtcdConnection.class)) {
      return call.getName().equals("write");
    }
    return owner.getName().matches("io\\.lodestone\\..*Grpc(\\$\\w+Stub)?")
        && CHANGING_RPC.matcher(call.getName()).matches();
  }
}
