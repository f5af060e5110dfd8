package io.lodestone.cli.restore;

import io.lodestone.api.ShellWords;
import io.lodestone.cli.option.CommaList;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import io.lodestone.restore.DataDirectories;
import io.lodestone.restore.FullRestore;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.TransferReport;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.leases.LeaseRules;
import io.lodestone.server.DataDirectorySink;
import io.lodestone.settings.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options for where a restore writes: data directories of a new cluster, the data directory of
 * a store, a snapshot file, or the files that a distribution restores from.
 */
public final class RestoreTargetOptions {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "write each member's data directory to DIR/<name>; with --name, write that"
              + " member's to DIR itself")
  private Optional<Path> dataDir = Optional.empty();

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description =
          "write each member's WAL to DIR/<name>, or with --name to DIR itself; for"
              + " members that run with etcd's --wal-dir")
  private Optional<Path> walDir = Optional.empty();

  @Option(names = "--name", paramLabel = "NAME", description = "write this member only")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--initial-cluster",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME=URL",
      description =
          "every member of the new cluster and its peer URL, as in etcd's flag; repeat a"
              + " name to give it more URLs; default: the voting members recorded in the source")
  private List<String> initialCluster = List.of();

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      description =
          "rarely needed: the restored cluster always gets new ids, unless this is the old"
              + " cluster's token and you accept old-members")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--store-dir",
      paramLabel = "DIR",
      description = "write a data directory for `lodestone store` to DIR itself")
  private Optional<Path> storeDir = Optional.empty();

  @Option(
      names = "--output-file",
      paramLabel = "FILE",
      description = "write a snapshot file for etcd's snapshot tools")
  private Optional<Path> outputFile = Optional.empty();

  @ArgGroup(validate = false)
  private final DistributionOptions distribution = new DistributionOptions();

  @Option(
      names = "--lease-ttl",
      defaultValue = "full",
      paramLabel = "HOW",
      description =
          "the TTL of restored leases: full (the default; their granted TTL, counted from"
              + " when the cluster starts), remaining (what was left at backup time), or hold"
              + " (no expiry until a client first renews them). For the last two, start etcd"
              + " with "
              + LeaseCheckpoints.FLAGS
              + ", or renewed leases never get their"
              + " granted TTL back. A store needs no flag")
  private LeasePolicy leaseTtl = LeasePolicy.FULL;

  @Option(
      names = "--bump-revision",
      paramLabel = "N|auto",
      converter = BumpConverter.class,
      description =
          "raise the revision by N, and mark everything below as compacted, so that clients of"
              + " the old cluster list again. auto, the default: a million above every revision"
              + " that the source knows of this cluster, also from earlier restores. 0, the"
              + " default for --output-file, keeps the history readable")
  private Optional<RevisionBump> bump = Optional.empty();

  @Option(names = "--drop-leased-keys", description = LeaseHolderReport.DROP_HELP)
  private boolean dropLeasedKeys;

  @Option(
      names = "--missing-lease-ttl",
      paramLabel = "DURATION",
      description =
          "the TTL of a lease that a key needs and that the source never recorded; default: 60s")
  private Duration missingLeaseTtl = LeaseRules.DEFAULT.missingTtl();

  /** Returns whether this is a snapshot file for which no bump was chosen. */
  boolean lacksBump() {
    return outputFile.isPresent() && bump.isEmpty();
  }

  /** What is wrong with the options, if anything. */
  Optional<String> misuse() {
    if (distribution.misuse().isPresent()) {
      return distribution.misuse();
    }
    if (Stream.of(dataDir, storeDir, outputFile, distribution.folder())
            .filter(Optional::isPresent)
            .count()
        != 1) {
      return Optional.of(
          "a restore needs one target: --data-dir, --store-dir, --output-file, or --for with --output-dir");
    }

    if (walDir.isPresent() && dataDir.isEmpty()) {
      return Optional.of("--wal-dir requires --data-dir");
    }
    return Optional.empty();
  }

  /** Returns whether other members of the cluster need a restore of their own. */
  boolean leavesOutMembers() {
    return dataDir.isPresent() && name.isPresent() && members().cluster().members().size() > 1;
  }

  /** Returns whether the members have to be {@linkplain #takeMembers taken} from the source. */
  boolean lacksMembers() {
    return dataDir.isPresent() && initialCluster.isEmpty();
  }

  /** Uses the members that the source records, and returns them in the form of the option. */
  String takeMembers(List<MemberSpec> recorded) {
    String members = InitialCluster.format(InitialCluster.ofRecorded(token(), recorded).members());
    initialCluster = List.of(members);
    return members;
  }

  /** Completes a restore with this target. There must be no {@link #misuse}. */
  FullRestore applyTo(Restore restore) {
    FullRestore job =
        (dropLeasedKeys ? restore.withoutLeasedKeys() : restore)
            .withMissingLeaseTtl(missingLeaseTtl)
            .into(target())
            .withLeases(leaseTtl)
            .resumable();
    return bump.map(job::withBump).orElse(job);
  }

  private RestoreTarget target() {
    return outputFile
        .map(RestoreTarget::snapshotFile)
        .or(() -> storeDir.map(RestoreTargetOptions::store))
        .or(distribution::target)
        .orElseGet(this::members);
  }

  public static RestoreTarget store(Path directory) {
    return RestoreTarget.storeDirectory(directory, DataDirectorySink::new);
  }

  private DataDirectories members() {
    ClusterSpec cluster = InitialCluster.parse(token(), initialCluster);
    Path root = dataDir.orElseThrow();
    DataDirectories members =
        name.map(member -> RestoreTarget.dataDirectory(root, member, cluster))
            .orElseGet(() -> RestoreTarget.dataDirectories(root, cluster));
    DataDirectories named = token.isPresent() ? members.withNamedToken() : members;
    return walDir.map(named::withWalDirectory).orElse(named);
  }

  boolean namesToken() {
    return token.isPresent();
  }

  private String token() {
    return token.orElse("etcd-cluster");
  }

  /** Paths by member name; a store gets its name when it starts, a snapshot file has none. */
  Map<String, Path> written() {
    return outputFile
        .or(() -> storeDir)
        .or(distribution::written)
        .map(path -> Map.of("-", path))
        .orElseGet(() -> members().dataDirectories());
  }

  /** Returns the directories that a server will open; none for a snapshot. */
  List<Path> serverDirectories() {
    if (dataDir.isEmpty()) {
      return storeDir.stream().toList();
    }
    DataDirectories target = members();
    return Stream.concat(
            target.dataDirectories().values().stream(), target.walDirectories().values().stream())
        .toList();
  }

  /** Lines that tell a person how to start a cluster from what was written. */
  List<String> nextSteps(TransferReport transfer) throws IOException {
    Optional<BackendQuota.Shortage> shortage =
        BackendQuota.ASSUMED.shortage("a restored member", databaseBytes(transfer));
    List<String> lines =
        new ArrayList<>(startSteps(shortage.map(one -> " " + one.flag()).orElse("")));
    shortage.ifPresent(one -> lines.add("hint:  " + one.textWithHint()));
    return lines;
  }

  /** Only etcd's own files show the size that counts. */
  private long databaseBytes(TransferReport transfer) throws IOException {
    if (dataDir.isPresent()) {
      return Files.size(written().values().iterator().next().resolve("member/snap/db"));
    }
    return outputFile.isPresent()
        ? Files.size(outputFile.get())
        : BackendQuota.estimateDatabaseBytes(transfer.records(), transfer.bytes());
  }

  private List<String> startSteps(String moreFlags) {
    if (distribution.folder().isPresent()) {
      return distribution.nextSteps();
    }
    if (storeDir.isPresent()) {
      return List.of(
          "next:  start the store:",
          "  lodestone store --data-dir " + quoted(storeDir.get()) + moreFlags);
    }
    if (outputFile.isPresent()) {
      return List.of(
          "next:  create the members' data directories from it:",
          "  lodestone restore --from-snapshot-file "
              + quoted(outputFile.get())
              + " --data-dir DIR --initial-cluster NAME=URL,...");
    }
    List<String> lines =
        new ArrayList<>(
            List.of(
                "next:  start each member as follows, adding its client and TLS flags. With another --data-dir, etcd starts empty."));
    DataDirectories target = members();
    Map<String, Path> directories = target.dataDirectories();
    for (MemberSpec member : target.cluster().members()) {
      if (directories.containsKey(member.name())) {
        String urls = ShellWords.quote(String.join(",", member.peerUrls()));
        lines.add(
            "  etcd --name "
                + ShellWords.quote(member.name())
                + " --data-dir "
                + quoted(directories.get(member.name()))
                + Optional.ofNullable(target.walDirectories().get(member.name()))
                    .map(log -> " --wal-dir " + quoted(log))
                    .orElse("")
                + " --initial-advertise-peer-urls "
                + urls
                + " --listen-peer-urls "
                + ShellWords.quote(listenUrls(member))
                + moreFlags);
      }
    }
    return lines;
  }

  /** The members of this machine, if the target is one that they could miss. */
  List<MemberDescription> installedMembers() throws InterruptedException {
    return dataDir.isEmpty() ? List.of() : PlacementHint.membersOn(Machine.local());
  }

  /** Lines about an installed etcd that would not find what was written. */
  List<String> placementHints(List<MemberDescription> installed) {
    return dataDir.isEmpty()
        ? List.of()
        : new PlacementHint(dataDir.get(), written()).lines(Machine.local(), installed);
  }

  /** etcd listens on addresses, not on names. */
  private static String listenUrls(MemberSpec member) {
    return member.peerUrls().stream()
        .map(url -> url.replaceFirst("://(?![0-9.]+:|\\[|localhost:)[^/:]+", "://0.0.0.0"))
        .distinct()
        .collect(Collectors.joining(","));
  }

  static String quoted(Path path) {
    return ShellWords.quote(path.toAbsolutePath().normalize().toString());
  }

  /** Reads {@code auto} or a number. */
  static final class BumpConverter implements ITypeConverter<RevisionBump> {
    /** Revisions above this limit are close to the largest possible number. */
    private static final long MOST = 1_000_000_000_000_000_000L;

    @Override
    public RevisionBump convert(String text) {
      if (text.strip().equalsIgnoreCase("auto")) {
        return RevisionBump.AUTO;
      }
      return Numbers.parse(text)
          .filter(revisions -> revisions >= 0 && revisions < MOST)
          .map(RevisionBump::atLeast)
          .orElseThrow(() -> refused(text));
    }

    private static TypeConversionException refused(String text) {
      return new TypeConversionException(
          "'" + text + "' must be auto or a non-negative number: the revision cannot go back");
    }
  }
}
