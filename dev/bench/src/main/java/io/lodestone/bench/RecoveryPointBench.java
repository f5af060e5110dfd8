package io.lodestone.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Kills a cluster and its backup at a random moment under writes, and prints how many seconds of
 * writes are lost. Arguments: a new folder, the number of rounds, and the writes a second.
 */
@NullMarked
public final class RecoveryPointBench {
  private static final Duration WARM_UP = Duration.ofSeconds(8);

  private RecoveryPointBench() {}

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]).toAbsolutePath();
    double[] lost = new double[arguments.length > 1 ? Integer.parseInt(arguments[1]) : 9];
    int rate = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 300;
    for (int round = 0; round < lost.length; round++) {
      lost[round] = secondsLost(Files.createDirectories(folder.resolve("round-" + round)), rate);
    }
    Arrays.sort(lost);
    System.out.printf(
        Locale.ROOT,
        "%d kills at %d writes a second lost %.2f s in the median, and %.2f s at most%n",
        lost.length,
        rate,
        lost[lost.length / 2],
        lost[lost.length - 1]);
  }

  private static double secondsLost(Path folder, int rate) throws Exception {
    try (BenchRepository bucket = BenchRepository.of("s3", folder);
        EtcdCluster source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        PacedWriter writer = new PacedWriter(source.channel(0), rate);
        ChildProcess agent =
            start(
                folder,
                bucket,
                "run",
                "--endpoints=" + source.endpoints().get(0),
                "--no-encryption")) {
      while (!agent.output().contains("capturing a base")
          && !agent.endsWithin(Duration.ofMillis(100))) {
        // The warm-up counts from the first base, however long the start takes.
      }
      if (agent.endsWithin(WARM_UP.plusMillis(ThreadLocalRandom.current().nextInt(2_000)))) {
        throw new IOException("the backup ended:\n" + agent.output());
      }
      agent.kill();
      source.member(0).kill();
      try (ChildProcess describe = start(folder, bucket, "describe", "--output=json")) {
        if (describe.waitFor(60) != 0) {
          throw new IOException("cannot read the backup:\n" + describe.output());
        }
        String output = describe.output();
        return writer.secondsAfter(
            new ObjectMapper()
                .readTree(output.substring(output.indexOf('{')))
                .path("lastRevision")
                .asLong());
      }
    }
  }

  private static ChildProcess start(
      Path folder, BenchRepository bucket, String command, String... options) throws IOException {
    return ChildProcess.start(
        Stream.concat(
                Stream.of("./lodestone", "backup", command, "--repository=" + bucket.repository()),
                Stream.of(options))
            .toList(),
        bucket.environment(),
        folder.resolve(command + ".log"));
  }
}
