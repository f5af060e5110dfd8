package io.lodestone.cli.restore;

import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.distribution.BackupLayout;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options for a restore that Talos, OpenShift or kops finishes by its own command. */
@NullMarked
final class DistributionOptions {
  /** The values of {@code --for}. */
  enum Distribution {
    TALOS,
    OPENSHIFT,
    KOPS
  }

  @Option(
      names = "--for",
      paramLabel = "DISTRIBUTION",
      description =
          "talos, openshift or kops: write the files that its own restore command expects,"
              + " and print that command")
  private Optional<Distribution> distribution = Optional.empty();

  @Option(
      names = "--output-dir",
      paramLabel = "DIR",
      description = "the directory to which --for writes its files")
  private Optional<Path> folder = Optional.empty();

  @Option(
      names = "--static-resources",
      paramLabel = "FILE",
      description =
          "for openshift: the cluster's static_kuberesources_*.tar.gz, which is copied"
              + " next to the snapshot")
  private Optional<Path> staticResources = Optional.empty();

  @Option(
      names = "--etcd-version",
      paramLabel = "X.Y.Z",
      description =
          "for kops: the cluster's etcd version; default: the one recorded in the repository")
  private Optional<String> etcdVersion = Optional.empty();

  /** Names contain the time, and must be the same in the report as on disk. */
  private final Instant now = Instant.now();

  Optional<Path> folder() {
    return folder;
  }

  /** What is wrong with the options, if anything. */
  Optional<String> misuse() {
    if (distribution.isPresent() != folder.isPresent()) {
      return Optional.of("--for and --output-dir must be used together");
    }
    if (staticResources.isPresent() && !distribution.equals(Optional.of(Distribution.OPENSHIFT))) {
      return Optional.of("--static-resources requires --for openshift");
    }
    if (etcdVersion.isPresent() && !distribution.equals(Optional.of(Distribution.KOPS))) {
      return Optional.of("--etcd-version requires --for kops");
    }
    return Optional.empty();
  }

  Optional<RestoreTarget> target() {
    return folder.map(path -> RestoreTarget.distribution(path, layout()));
  }

  /** Returns the snapshot, or kops' folder that holds it. */
  Optional<Path> written() {
    return folder.map(path -> path.resolve(layout().name()));
  }

  private BackupLayout layout() {
    return switch (distribution.orElseThrow()) {
      case TALOS -> BackupLayout.talos();
      case OPENSHIFT -> BackupLayout.openShift(now, staticResources);
      case KOPS -> BackupLayout.kops(now, etcdVersion);
    };
  }

  /** Lines that tell a person how the distribution goes on. */
  List<String> nextSteps() {
    String written = RestoreTargetOptions.quoted(written().orElseThrow());
    return switch (distribution.orElseThrow()) {
      case TALOS ->
          List.of(
              "next:  once etcd has no data on any control plane node and is waiting to join,"
                  + " run this for one of them:",
              "  talosctl --nodes NODE bootstrap --recover-from " + written);
      case OPENSHIFT -> openShiftSteps(RestoreTargetOptions.quoted(folder.orElseThrow()));
      case KOPS ->
          List.of(
              "next:  copy "
                  + written
                  + " into the cluster's backup store, under the same name, and run:",
              "  etcd-manager-ctl --backup-store=s3://BUCKET/CLUSTER/backups/etcd/main restore-backup "
                  + layout().name(),
              "next:  restart etcd-manager on all control plane nodes, so that it finds the command");
    };
  }

  private List<String> openShiftSteps(String directory) {
    List<String> lines = new ArrayList<>();
    if (staticResources.isEmpty()) {
      lines.add(
          "next:  put the cluster's newest static_kuberesources_*.tar.gz, from cluster-backup.sh, into "
              + directory
              + "; without it the script fails after it has stopped etcd");
    }
    lines.add(
        "next:  copy the directory to one control plane node and run this there, as"
            + " OpenShift's restore guide describes:");
    lines.add("  sudo -E /usr/local/bin/cluster-restore.sh " + directory);
    return lines;
  }
}
