package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.cli.output.Report;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/**
 * Demonstrates backup, restore, migration and failover on real servers, by commands that it prints.
 * Only {@link DisasterDemo} needs stock etcd.
 */
final class Demo {
  private Demo() {}

  /**
   * Runs in a temporary folder, which it removes. The report's fact {@code equal} is true if all
   * hashes are equal.
   */
  static Report run(Class<?> program, PrintWriter out) throws IOException, InterruptedException {
    try (DemoStage stage = new DemoStage(program, out)) {
      if (!S3Product.hasS3Proxy()) {
        stage.print("1. Back up a busy cluster on a schedule, to a directory");
        return play(stage, Optional.empty());
      }
      stage.print("1. Back up a busy cluster on a schedule, to a local S3 server");
      try (S3Server s3 = S3Server.start(stage.folder("s3"))) {
        return play(stage, Optional.of(s3));
      }
    }
  }

  private static Report play(DemoStage stage, Optional<S3Server> s3)
      throws IOException, InterruptedException {
    Optional<EtcdRelease> stock = EtcdRelease.newest();
    DemoRepository repository =
        s3.map(server -> DemoRepository.inBucket(server, "shop"))
            .orElseGet(() -> DemoRepository.inDirectory(stage.resolve("backups")));
    Report report = new Report();
    boolean equal = new DeletionDemo(stage, repository).play(stock, report);
    equal &= new MigrationDemo(stage).play(report);
    equal &= new PromotionDemo(stage).play(report);
    if (stock.isPresent()) {
      equal &= new DisasterDemo(stage, stock.get()).play(s3, report);
    } else {
      stage.print("\nStock etcd is not installed, so these clusters were Lodestone's own store.");
      stage.print("With etcd, the demo also destroys and restores three of its members.");
    }
    stage.print("");
    return report.fact("equal", equal);
  }

  /** Sums up a report whose comparisons have all passed, and names the next step. */
  static String summary(Report report) {
    JsonNode facts = report.tree();
    return """
        Every copy was equal to its original.
          backup     on a schedule, and %s s behind the cluster
          restore    %s keys back with one command
          migration  %s writes, none lost; the client waited %s ms
          replica    took over at revision %s

        Next, on a machine of your etcd:  sudo -E lodestone init s3://BUCKET/prod --service
        Or look around in a browser:      lodestone demo --console"""
        .formatted(
            facts.at("/capturedAfterSeconds"),
            facts.at("/keys"),
            facts.at("/migration/0/acknowledgedWrites"),
            facts.at("/migration/0/writersWaitedMillis"),
            facts.at("/heir/0/revision"));
  }
}
