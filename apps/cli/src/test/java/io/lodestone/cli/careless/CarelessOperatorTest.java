package io.lodestone.cli.careless;

import com.google.common.base.Splitter;
import io.lodestone.sandbox.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands with their defaults, in any order and often at the wrong target, on
 * two clusters. After each step nothing is gone that was not named, nothing secret is readable, and
 * exit code 0 has meant that the job is done.
 *
 * <p>{@code -Dlodestone.careless.seed=N} repeats the choices of one run. With {@code
 * -Dlodestone.careless.for=2h}, runs with the next seeds follow. {@code
 * -Dlodestone.careless.steps=N} sets their length, and {@code
 * -Dlodestone.careless.without=AGENT,EXPIRE} leaves out kinds of {@link Step}.
 */
@Tag("slow")
@Tag("ci")
final class CarelessOperatorTest {
  private static final long FIRST_SEED = Long.getLong("lodestone.careless.seed", 1);
  private static final int STEPS = Integer.getInteger("lodestone.careless.steps", 40);
  private static final Duration TIME =
      Duration.parse("PT" + System.getProperty("lodestone.careless.for", "0s"));
  private static final List<String> WITHOUT =
      Splitter.on(',')
          .omitEmptyStrings()
          .splitToList(System.getProperty("lodestone.careless.without", ""));
  private static final int STEPS_PER_KILL = 12;
  private static final String ACCESS_KEY = "aws.accessKeyId";
  private static final String SECRET_KEY = "aws.secretAccessKey";

  /** With the logs of all processes. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Tally tally = new Tally();

  @Test
  void losesNothingRevealsNothingAndClaimsNothingFalse() throws Exception {
    long end = System.nanoTime() + TIME.toNanos();
    try (S3Server bucket = S3Server.start(folder.resolve("s3"))) {
      System.setProperty(ACCESS_KEY, bucket.accessKey());
      System.setProperty(SECRET_KEY, bucket.secretKey());
      long seed = FIRST_SEED;
      do {
        run(seed++, bucket);
      } while (System.nanoTime() < end);
    } finally {
      System.clearProperty(ACCESS_KEY);
      System.clearProperty(SECRET_KEY);
    }
    System.out.println("succeeded: " + tally);
    tally.assertEnoughSucceeded();
  }

  private void run(long seed, S3Server bucket) throws Exception {
    long start = System.nanoTime();
    Path home = Files.createDirectory(folder.resolve("seed-" + seed));
    Path bucketFiles = folder.resolve("s3/buckets").resolve(bucket.bucket());
    List<Step> steps = Step.weightedWithout(WITHOUT);
    int step = 0;
    Site site = new Site(home, new Random(seed), bucket, bucketFiles, tally);
    try (site) {
      site.setUp(seed);
      site.check(step);
      while (step < STEPS) {
        perform(site, site.anyOf(steps), ++step);
      }
      for (Backup backup : site.backups()) {
        backup.checkAll(site.shell());
      }
    } catch (AssertionError | Exception e) {
      String failure =
          "seed " + seed + " failed at step " + step + ": " + e + "\n" + site.shell().record();
      System.out.println(failure);
      throw new AssertionError(
          failure + "\n-Dlodestone.careless.seed=" + seed + " makes the same choices", e);
    }
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
    System.out.println("seed " + seed + " passed " + step + " steps in " + seconds + " s");
  }

  private static void perform(Site site, Step step, int number) throws Exception {
    site.shell().note("step " + number + ": " + step);
    site.drawKill(STEPS_PER_KILL);
    step.perform(site);
    site.check(number);
  }
}
