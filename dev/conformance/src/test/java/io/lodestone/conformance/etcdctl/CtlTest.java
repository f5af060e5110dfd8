package io.lodestone.conformance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.Iterables;
import io.lodestone.conformance.Contestant;
import io.lodestone.conformance.Contestants;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same commands typed at etcdctl and at {@code lodestone ctl}: the same output, the same errors
 * of the cluster, the same exit code.
 */
@Tag("slow")
final class CtlTest {
  /** Lines of standard error that only one of the two has: logs, notes and hints. */
  private static final Pattern REMARK =
      Pattern.compile(
          "|\\{\"level\":\"(info|warn)\".*|\\S+\t(info|warn)\t.*|(Deprecated|stty|hint|warning): .*|In etcd v3.6.*|Use `etcdutl.*");

  /**
   * The messages that scripts look for. For others, such as those of wrong usage, each program has
   * its own words.
   */
  private static final Pattern KNOWN_TO_SCRIPTS =
      Pattern.compile(
          "etcdserver: |rpc error: |context |Error: (exit status|unhealthy|EOF|watch is|.* output format|snapshot must|no leader)");

  private static final int GENERATED_STEPS = Integer.getInteger("lodestone.ctl.steps", 150);

  @TempDir Path folder;

  private final List<Contestant> servers = new ArrayList<>();

  @TestFactory
  Stream<DynamicTest> scriptsGetTheSameFromBoth() throws Exception {
    Shell stock = new Shell(EtcdRelease.of("3.5"), start("reference"), folder.resolve("reference"));
    Shell ours = new Shell(InProcessCtl::new, start("candidate"), folder.resolve("candidate"));
    return tests(
        Stream.concat(Scripts.all(false).stream(), CtlScripts.all().stream()),
        step -> {
          List<Outcome> outcomes = stock.runBeside(ours, step);
          assertThat(Masks.mask(step, comparable(outcomes.get(1))))
              .hasToString(Masks.mask(step, comparable(outcomes.get(0))).toString());
        });
  }

  /** Both read from one server, so that nothing is masked. */
  @TestFactory
  Stream<DynamicTest> generatedReadsPrintTheSameBytes() throws Exception {
    long seed = Long.getLong("lodestone.ctl.seed", System.nanoTime());
    System.out.println("-Dlodestone.ctl.seed=" + seed);
    GeneratedSteps generated = new GeneratedSteps(new Random(seed));
    Contestant etcd = start("reference");
    Shell stock = new Shell(EtcdRelease.of("3.5"), etcd, folder);
    Shell ours = new Shell(InProcessCtl::new, etcd, folder);
    for (Step write : generated.writes()) {
      assertThat(ours.start(write).finish().exitCode()).as("%s", write).isZero();
    }
    return tests(
        Stream.generate(generated::read).limit(GENERATED_STEPS),
        step -> {
          List<Outcome> outcomes = stock.runBeside(ours, step);
          assertThat(comparable(outcomes.get(1)))
              .hasToString(comparable(outcomes.get(0)).toString());
        });
  }

  /**
   * Debian builds etcdctl 3.5 with another library for tables than etcd's own releases have. Its
   * 3.4 has theirs.
   */
  @TestFactory
  Stream<DynamicTest> tablesAreDrawnAsByEtcdsReleases() throws Exception {
    Contestant etcd = start("reference");
    Shell stock = new Shell(EtcdRelease.of("3.4"), etcd, folder);
    Shell ours = new Shell(InProcessCtl::new, etcd, folder);
    ours.start(Step.etcdctl("snapshot save s.db")).finish();
    return tests(
        Stream.of("member list", "endpoint status", "endpoint hashkv", "snapshot status s.db")
            .map(command -> Step.etcdctl(command + " -w table")),
        step -> {
          List<Outcome> outcomes = stock.runBeside(ours, step);
          assertThat(outcomes.get(1).output()).startsWith("+-").isEqualTo(outcomes.get(0).output());
        });
  }

  private Contestant start(String name) throws IOException, InterruptedException {
    servers.add(
        Contestants.REFERENCE.startHasty(
            Files.createDirectories(folder.resolve(name)), "--bcrypt-cost=4"));
    return Iterables.getLast(servers);
  }

  @AfterEach
  void stop() {
    servers.forEach(Contestant::close);
  }

  private static Stream<DynamicTest> tests(Stream<Step> steps, ThrowingConsumer<Step> check) {
    AtomicInteger number = new AtomicInteger();
    return steps.map(
        step -> dynamicTest(number.incrementAndGet() + " " + step, () -> check.accept(step)));
  }

  private static Outcome comparable(Outcome outcome) {
    boolean help = outcome.output().startsWith("NAME:") || outcome.output().startsWith("Usage:");
    String output =
        help
            ? (outcome.exitCode() == 0 ? "HELP" : "")
            : outcome.output().replaceAll("[┌┬┐├┼┤└┴┘]", "+").replace('─', '-').replace('│', '|');
    String errors =
        outcome
            .errors()
            .lines()
            .filter(line -> !REMARK.matcher(line).matches())
            .map(line -> KNOWN_TO_SCRIPTS.matcher(line).find() ? line : "OWN WORDS")
            .distinct()
            .collect(Collectors.joining("\n"));
    return new Outcome(outcome.exitCode(), output, errors);
  }
}
