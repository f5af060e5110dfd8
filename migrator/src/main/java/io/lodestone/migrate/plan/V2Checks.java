package io.lodestone.migrate.plan;

import io.lodestone.client.EtcdConnection;
import io.lodestone.client.V2Probe;
import io.lodestone.etcdfile.replay.V2Data;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.run.EtcdVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Names the source's v2 keys. Only members up to etcd 3.5 pass them on to each other. */
@NullMarked
public final class V2Checks {
  private static final String NAME = "v2";
  private static final String COPY = "copy those that you need with 'lodestone migrate v2'";
  private static final String BEFORE_3_6 =
      COPY
          + ". Then migrate to a new cluster; or delete them, and wait for etcd's next Raft snapshot";

  private static final Set<V2Probe.Answer> UNANSWERED = Set.of(V2Probe.Answer.UNKNOWN);

  private V2Checks() {}

  static Optional<PreflightCheck> ofTwoClusters(EtcdConnection source) {
    Set<V2Probe.Answer> answers = ask(source);
    if (answers.contains(V2Probe.Answer.HAS_KEYS)) {
      return Optional.of(
          PreflightCheck.warning(
              NAME, "the source has v2 keys, which are neither migrated nor fenced", COPY));
    }
    return answers.equals(UNANSWERED) && canHaveV2Keys(source)
        ? Optional.of(
            PreflightCheck.warning(
                NAME,
                "no endpoint answers over HTTP, so it is unknown whether the source has v2 keys, which would stay behind",
                "if its members run with --enable-v2, " + COPY))
        : Optional.empty();
  }

  /**
   * Returns whether a member shows v2 keys. No answer does not count: healthy members give none on
   * a Unix socket, or with {@code --listen-client-http-urls}.
   */
  static boolean areServedBy(EtcdConnection source) {
    return ask(source).contains(V2Probe.Answer.HAS_KEYS);
  }

  private static boolean canHaveV2Keys(EtcdConnection source) {
    return source.endpoints().stream()
        .filter(source::isRunning)
        .anyMatch(member -> EtcdVersion.of(source.status(member)).minor() < 6);
  }

  /** For a replacement of members whose files and new release are unknown. */
  public static Optional<PreflightCheck> ofOneCluster(EtcdConnection source) {
    if (source.endpoints().stream()
        .anyMatch(one -> EtcdVersion.of(source.status(one)).minor() != 5)) {
      return Optional.empty(); // etcd 3.6 must not join 3.4, and has no v2 keys itself.
    }
    Set<V2Probe.Answer> answers = ask(source);
    if (answers.contains(V2Probe.Answer.HAS_KEYS)) {
      return Optional.of(
          PreflightCheck.warning(
              NAME,
              "the cluster has v2 keys, with which a member of etcd 3.6 does not start",
              "keep the new members at 3.5, or " + BEFORE_3_6));
    }
    return answers.contains(V2Probe.Answer.EMPTY)
        ? Optional.empty()
        : Optional.of(
            new PreflightCheck(
                NAME,
                PreflightCheck.Verdict.FINE,
                answers.equals(UNANSWERED)
                    ? "no endpoint answers over HTTP, so the members were not checked for v2 keys"
                    : "no v2 keys are served, but the members' files were not checked for old ones",
                "before you add members of etcd 3.6, run: etcdutl check v2store"));
  }

  /** Whether a member of the new release refuses v2 data that one of the old release can have. */
  public static boolean dropsV2(String oldVersion, String newVersion) {
    return EtcdVersion.parse(oldVersion).minor() < 6 && EtcdVersion.parse(newVersion).minor() >= 6;
  }

  /** Judges an old member's files before such an upgrade. */
  public static PreflightCheck ofFiles(String host, Path snapDirectory, Path walDirectory)
      throws IOException {
    List<MemberLog> log =
        Files.isDirectory(walDirectory) ? MemberLog.readIntactRuns(walDirectory) : List.of();
    return switch (V2Data.inFiles(snapDirectory, log)) {
      case NONE -> PreflightCheck.fine(NAME, "the member on " + host + " has no v2 keys");
      case UNKNOWN ->
          PreflightCheck.warning(
              NAME,
              "the files on "
                  + host
                  + " do not show whether there are v2 keys, which etcd 3.6 refuses",
              "run there: etcdutl check v2store");
      case PRESENT ->
          PreflightCheck.problem(
              NAME,
              "the member on "
                  + host
                  + " has v2 keys, with which a member of etcd 3.6 does not start",
              "with etcd's --enable-v2, " + BEFORE_3_6);
    };
  }

  private static Set<V2Probe.Answer> ask(EtcdConnection source) {
    return source.endpoints().stream().map(new V2Probe(source)::ask).collect(Collectors.toSet());
  }
}
