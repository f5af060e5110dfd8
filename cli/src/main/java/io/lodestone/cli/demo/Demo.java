package io.lodestone.cli.demo;

import io.lodestone.cli.output.Report;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/**
 * Demonstrates backup, restore and failover on real servers, in several acts. {@link DeletionDemo}
 * and {@link PromotionDemo} need nothing but this program. {@link DisasterDemo} needs stock etcd.
 * All work on backups is done by commands that the demo prints.
 */
final class Demo {
  private Demo() {}

  /**
   * Runs in a temporary folder, which it removes. The report's fact {@code equal} is true if all
   * hashes are equal.
   */
  static Report run(Class<?> program, PrintWriter out) throws IOException, InterruptedException {
    Optional<EtcdRelease> stock = EtcdRelease.newest();
    Report report = new Report();
    try (DemoStage stage = new DemoStage(program, out)) {
      boolean equal = new DeletionDemo(stage).play(stock, report);
      equal &= new PromotionDemo(stage).play(report);
      if (stock.isPresent()) {
        equal &= new DisasterDemo(stage, stock.get()).play(report);
      } else {
        stage.print("\nStock etcd is not installed, so the demo ends here. If you install it,");
        stage.print("the demo goes on to destroy a three-member cluster and restore it.");
      }
      stage.print("");
      return report.fact("equal", equal);
    }
  }
}
