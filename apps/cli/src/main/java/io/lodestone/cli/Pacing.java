package io.lodestone.cli;

import com.google.common.base.Suppliers;
import io.lodestone.revisions.files.BulkWork;
import io.lodestone.revisions.files.DiskReserve;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a command paces its {@link BulkWork}, for the sake of an etcd on the same
 * machine. A restore, a recovery or a promotion never does, since somebody waits for it. Those may
 * also use the {@link DiskReserve}.
 */
@NullMarked
final class Pacing {
  /** {@code always} or {@code never} overrides the search for etcd. */
  static final String VARIABLE = "LODESTONE_PACE";

  /** These run unattended, and in a container they would not see etcd's process. */
  private static final List<String> SERVICES = List.of("backup agent", "operator");

  private static final List<String> ROUTINE_COMMANDS =
      List.of(
          "backup",
          "init",
          "restore drill",
          "replica",
          "migrate run",
          "migrate verify",
          "operator");

  private static final List<String> URGENT_SUBCOMMANDS =
      List.of("replica promote", "operator worker");

  /** These follow no cluster and serve no client, so all their threads are bulk threads. */
  private static final List<String> BULK_COMMANDS =
      List.of(
          "backup snapshot",
          "backup verify",
          "backup synthesize",
          "backup compact",
          "backup copy",
          "backup import",
          "restore drill",
          "init",
          "migrate verify",
          "replica verify");

  /** These bring data back, free room, or stand in for etcd and etcdctl themselves. */
  private static final List<String> RESERVE_USERS =
      List.of(
          "restore",
          "recover",
          "replica promote",
          "operator worker restore",
          "backup get",
          "backup export",
          "backup expire",
          "backup drop",
          "store",
          "ctl");

  /** The processes that run etcd, by their names in {@code /proc}. */
  private static final Set<String> ETCD = Set.of("etcd", "k3s-server");

  private Pacing() {}

  static void chooseFor(String... arguments) {
    List<String> words = List.of(arguments);
    if (isRoutine(words)) {
      BulkWork.paceIf(condition(words, System.getenv(VARIABLE), Path.of("/proc")));
    }
    if (isOneOf(BULK_COMMANDS, words) || isRehearsal(words)) {
      BulkWork.adoptCurrentThread();
    }
    if (mayUseReserve(words)) {
      DiskReserve.Release unused = DiskReserve.release(); // for the life of the process
    }
  }

  static boolean mayUseReserve(List<String> arguments) {
    return isOneOf(RESERVE_USERS, arguments)
        && !isOneOf(BULK_COMMANDS, arguments)
        && !isRehearsal(arguments);
  }

  static boolean isRoutine(List<String> arguments) {
    return (isOneOf(ROUTINE_COMMANDS, arguments) && !isOneOf(URGENT_SUBCOMMANDS, arguments))
        || isRehearsal(arguments);
  }

  private static boolean isRehearsal(List<String> arguments) {
    return isOneOf(List.of("recover"), arguments) && arguments.contains("--rehearse");
  }

  /** Looks at the processes only when bulk work begins. */
  static BooleanSupplier condition(
      List<String> arguments, @Nullable String choice, Path processes) {
    if ("never".equals(choice)) {
      return () -> false;
    }
    if ("always".equals(choice) || isOneOf(SERVICES, arguments)) {
      return () -> true;
    }
    Supplier<Boolean> found = Suppliers.memoize(() -> runsEtcd(processes));
    return found::get;
  }

  private static boolean isOneOf(List<String> commands, List<String> arguments) {
    String line = String.join(" ", arguments) + " ";
    // No lambda: every command passes here, and linking one takes the JVM 10 ms and more.
    for (String command : commands) {
      if (line.startsWith(command + " ")) {
        return true;
      }
    }
    return false;
  }

  private static boolean runsEtcd(Path processes) {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(processes, "[0-9]*")) {
      for (Path process : all) {
        if (isEtcd(process)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return false; // Only Linux has this directory, and etcd runs in production only there.
    }
  }

  private static boolean isEtcd(Path process) {
    try {
      return ETCD.contains(Files.readString(process.resolve("comm")).strip());
    } catch (IOException e) {
      return false; // The process has ended, or is hidden from this user.
    }
  }
}
