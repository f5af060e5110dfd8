package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.concurrent.Threads;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract on stock etcd. The cases mostly wait, so several run at once. */
@Tag("slow")
@Tag("ci")
final class StockEtcdContractTest extends ClusterContract {
  private final ExecutorService threads =
      Executors.newFixedThreadPool(3, Threads.daemons("contract"));

  @TempDir Path folder;

  @AfterEach
  void stop() throws InterruptedException {
    threads.shutdownNow();
    assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }

  @TestFactory
  List<DynamicTest> meetsContract() {
    List<DynamicTest> tests = new ArrayList<>();
    for (String minor : EtcdRelease.testedMinors()) {
      EtcdRelease release = EtcdRelease.of(minor);
      for (Case one : cases(release.minor())) {
        Path own = folder.resolve("case" + tests.size());
        Future<?> run =
            threads.submit(
                () -> {
                  try (StockEtcdSubject subject =
                      StockEtcdSubject.start(release, own, one.settings())) {
                    one.steps().run(subject);
                  }
                  return true;
                });
        tests.add(DynamicTest.dynamicTest(minor + ": " + one.name(), run::get));
      }
    }
    return tests;
  }
}
