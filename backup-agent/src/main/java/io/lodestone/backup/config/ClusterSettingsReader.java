package io.lodestone.backup.config;

import static io.lodestone.backup.config.ClusterSetting.BASE_UPLOAD_RATE;
import static io.lodestone.backup.config.ClusterSetting.COMPARE_SNAPSHOTS;
import static io.lodestone.backup.config.ClusterSetting.COMPRESSION_LEVEL;
import static io.lodestone.backup.config.ClusterSetting.ETCD_BINARY;
import static io.lodestone.backup.config.ClusterSetting.EXPIRE_PREDECESSORS;
import static io.lodestone.backup.config.ClusterSetting.FLUSH_INTERVAL;
import static io.lodestone.backup.config.ClusterSetting.FLUSH_SIZE;
import static io.lodestone.backup.config.ClusterSetting.HASH_INTERVAL;
import static io.lodestone.backup.config.ClusterSetting.HASH_MAX_SIZE;
import static io.lodestone.backup.config.ClusterSetting.IDLE_INTERVAL;
import static io.lodestone.backup.config.ClusterSetting.KEEP;
import static io.lodestone.backup.config.ClusterSetting.KEEP_FILES;
import static io.lodestone.backup.config.ClusterSetting.MOVES_TO;
import static io.lodestone.backup.config.ClusterSetting.PARALLEL_UPLOADS;
import static io.lodestone.backup.config.ClusterSetting.PREFIX;
import static io.lodestone.backup.config.ClusterSetting.QUOTA_BYTES;
import static io.lodestone.backup.config.ClusterSetting.RECLAIM_ABOVE;
import static io.lodestone.backup.config.ClusterSetting.SCHEDULES;
import static io.lodestone.backup.config.ClusterSetting.TIME_ZONE;
import static io.lodestone.backup.config.ClusterSetting.UPLOAD_RATE;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.TlsOptions;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.Durations;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.Zones;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the section for one cluster in the settings file of a backup agent. */
final class ClusterSettingsReader {
  private static final ZoneId UTC = ZoneId.of("UTC");

  /** The default of etcd's {@code --quota-backend-bytes}. */
  private static final long DEFAULT_QUOTA = 2L << 30;

  private static final int RECLAIM_PERCENT = 80;

  private final SecretReader secrets;

  private final EncryptionRule rule;

  ClusterSettingsReader(SecretReader secrets) {
    this(secrets, EncryptionRule.BUCKETS);
  }

  ClusterSettingsReader(SecretReader secrets, EncryptionRule rule) {
    this.secrets = secrets;
    this.rule = rule;
  }

  /**
   * Reads the settings of a cluster. Empty if a required one is missing, which is then among the
   * mistakes.
   */
  Optional<ClusterSettings> read(String name, SettingsGroup group) {
    return read(name, group, sourceOf(group), repositoryOf(group), copyTo(group));
  }

  /** The same with access that is not in the group. */
  Optional<ClusterSettings> read(
      String name,
      SettingsGroup group,
      Optional<ClientOptions> source,
      Optional<RepositorySettings> repository,
      Optional<RepositorySettings> copyTo) {
    Optional<ByteString> prefix = prefix(group);
    WriterSettings writer = writer(group);
    FlushPolicy seal = flushPolicy(group);
    Optional<Double> uploadRate =
        group.value(UPLOAD_RATE.key(), text -> (double) SettingValues.size(text));
    Optional<Double> baseUploadRate =
        group.value(BASE_UPLOAD_RATE.key(), text -> (double) SettingValues.size(text));
    Map<ScheduledTask, Schedule> schedules = schedules(group);
    KeepSetting keep = KeepSetting.read(group);
    long quotaBytes = group.value(QUOTA_BYTES.key(), SettingValues::size).orElse(DEFAULT_QUOTA);
    int reclaimPercent =
        group.value(RECLAIM_ABOVE.key(), SettingValues::percent).orElse(RECLAIM_PERCENT);
    boolean compares = group.value(COMPARE_SNAPSHOTS.key(), Booleans::required).orElse(true);
    FileSelection files =
        group.list(KEEP_FILES.key(), FileSelection::parse).stream()
            .reduce(FileSelection.NONE, FileSelection::and);
    // A keyset that cannot be read is reported as such.
    if (!files.isEmpty()
        && !namesKeyset(group)
        && repository.filter(it -> it.cipher().newest().isEmpty()).isPresent()) {
      group.mistake(
          KEEP_FILES.key(),
          "files can be kept only in an encrypted backup, because they contain private keys",
          "give the repository a keyset");
    }
    NotifySettings notifications = new AlarmSettingsReader(secrets).notifications(group, seal);
    Optional<DeletionPolicy> deletions = AlarmSettingsReader.deletions(group);
    Optional<ClientOptions> movesTo =
        group.has(MOVES_TO.key())
            ? cluster(
                group.group(MOVES_TO.key()),
                source
                    .map(any -> ClusterAccess.read(group.group("source")))
                    .orElse(ClusterAccess.NONE))
            : Optional.empty();
    if (movesTo.isPresent() && prefix.isPresent()) {
      group.mistake(
          MOVES_TO.key(),
          "a prefix backup cannot follow a migration",
          "change its source after the cutover");
    }
    boolean expiresPredecessors = expiresPredecessors(group);
    if (expiresPredecessors && !group.has(KEEP.key())) {
      group.mistake(
          EXPIRE_PREDECESSORS.key(),
          "earlier lineages cannot expire without a retention policy",
          "write keep: any point for 48 h, daily for 30 d");
    }
    Optional<Path> etcdBinary = etcdBinary(group);
    boolean creates = AgentSettings.createsRepository(group);
    EncryptionSetting encryption = new EncryptionSetting(rule, EncryptionSetting.consentOf(group));
    checkRetention(group, schedules);
    checkCopy(group, schedules, copyTo.isPresent() || group.has("copy-to"));
    checkPrefix(group, schedules);
    group.checkNames();
    return source.isEmpty() || repository.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ClusterSettings(
                name,
                source.get(),
                prefix,
                repository.get(),
                seal,
                writer,
                uploadRate,
                copyTo,
                schedules,
                keep,
                quotaBytes,
                reclaimPercent,
                compares,
                files,
                notifications,
                deletions,
                movesTo,
                expiresPredecessors,
                etcdBinary,
                baseUploadRate,
                creates,
                encryption));
  }

  static boolean namesKeyset(SettingsGroup group) {
    return !group.isText("repository") && group.group("repository").has("keyset");
  }

  static Optional<ByteString> prefix(SettingsGroup group) {
    return group.value(PREFIX.key(), ClusterSettingsReader::parsePrefix);
  }

  static boolean expiresPredecessors(SettingsGroup group) {
    return group.value(EXPIRE_PREDECESSORS.key(), Booleans::required).orElse(false);
  }

  static Optional<Path> etcdBinary(SettingsGroup group) {
    return group.value(ETCD_BINARY.key(), FilePaths::parse);
  }

  /** Reads the folders of the repositories, and the program that gets notifications. */
  static List<Path> localPaths(SettingsGroup group) {
    Stream<Path> folders =
        Stream.of("repository", "copy-to")
            .filter(group::has)
            .flatMap(name -> RepositoryReference.read(group, name).stream())
            .flatMap(reference -> ObjectStores.folder(reference.address()).stream());
    Stream<Path> program = AlarmSettingsReader.command(group).stream().limit(1).map(Path::of);
    return Stream.concat(folders, program.filter(Path::isAbsolute)).toList();
  }

  Optional<ClientOptions> sourceOf(SettingsGroup cluster) {
    return source(cluster.group("source"));
  }

  Optional<ClientOptions> source(SettingsGroup group) {
    return cluster(group, ClusterAccess.NONE);
  }

  /** Reads how to reach a cluster. What the group does not say is taken from {@code defaults}. */
  private Optional<ClientOptions> cluster(SettingsGroup group, ClusterAccess defaults) {
    if (!group.has("endpoints")) {
      group.mistake("endpoints", "no endpoints are given", "write endpoints: [https://host:2379]");
    }
    ClusterAccess own = ClusterAccess.read(group);
    Optional<ReloadingSecret> password = secrets.find(group, "password");
    group.checkNames();
    try {
      TlsOptions unused = own.tls().toOptions();
    } catch (LodestoneException e) {
      group.mistake(
          own.tls().certificateFile().isPresent() ? "cert" : "key", e.getMessage(), e.hint());
      return Optional.empty();
    }
    if (own.endpoints().isEmpty() || (own.login().user().isPresent() && password.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(secrets.access().connection(own, defaults));
  }

  /** Reads the repository: an address alone, or a group with an address and its keys. */
  Optional<RepositorySettings> repositoryOf(SettingsGroup cluster) {
    if (cluster.isText("repository") || !cluster.has("repository")) {
      return place(cluster, "repository");
    }
    SettingsGroup group = cluster.group("repository");
    ContentCipher cipher =
        secrets.keyset(group, "keyset").map(ContentCipher.class::cast).orElse(ContentCipher.NONE);
    return place(group, RepositoryReference.read(group, /* hasKeyset= */ true), cipher);
  }

  /** Reads the repository for copies. It needs no keyset, since contents are copied as they are. */
  private Optional<RepositorySettings> copyTo(SettingsGroup cluster) {
    if (!cluster.has("copy-to")) {
      return Optional.empty();
    }
    if (cluster.isText("copy-to")) {
      return place(cluster, "copy-to");
    }
    SettingsGroup group = cluster.group("copy-to");
    return place(
        group, RepositoryReference.read(group, /* hasKeyset= */ false), ContentCipher.NONE);
  }

  private static Optional<RepositorySettings> place(SettingsGroup cluster, String name) {
    return RepositoryReference.read(cluster, name)
        .map(
            found -> new RepositorySettings(found.address(), Optional.empty(), ContentCipher.NONE));
  }

  /** Reads the bucket's keys at once, so that one that is missing is a mistake of its setting. */
  private Optional<RepositorySettings> place(
      SettingsGroup group, Optional<RepositoryReference> reference, ContentCipher cipher) {
    boolean readable = secrets.canRead(group, "access-key", "secret-key", "session-token");
    group.checkNames();
    return reference.filter(any -> readable).map(found -> settings(found, cipher));
  }

  /** Reads the keyset and the bucket's keys of a repository that is in no file. */
  RepositorySettings repository(RepositoryReference reference) {
    return settings(
        reference,
        reference.keyset().<ContentCipher>map(secrets::keyset).orElse(ContentCipher.NONE));
  }

  private RepositorySettings settings(RepositoryReference reference, ContentCipher cipher) {
    ResolvedRepository resolved = secrets.access().repository(reference);
    return new RepositorySettings(resolved.address(), resolved.credentials(), cipher);
  }

  /** Reads when captured changes become durable. */
  static FlushPolicy flushPolicy(SettingsGroup group) {
    FlushPolicy policy = FlushPolicy.DEFAULT;
    String interval = group.either(FLUSH_INTERVAL.key(), "seal-interval");
    policy = group.value(interval, Durations::positive).map(policy::every).orElse(policy);
    String size = group.either(FLUSH_SIZE.key(), "seal-size");
    policy = group.value(size, SettingValues::size).map(policy::atMost).orElse(policy);
    SourceHashPolicy hashes = SourceHashPolicy.DEFAULT;
    hashes =
        group
            .value(HASH_INTERVAL.key(), ClusterSettingsReader::hashInterval)
            .map(hashes::every)
            .orElse(hashes);
    hashes =
        group.value(HASH_MAX_SIZE.key(), SettingValues::sizeLimit).map(hashes::upTo).orElse(hashes);
    policy = policy.hashed(hashes);
    Optional<Duration> idle = group.value(IDLE_INTERVAL.key(), Durations::positive);
    if (idle.isPresent() && idle.get().compareTo(policy.interval()) < 0) {
      group.mistake(
          IDLE_INTERVAL.key(),
          "idle-interval is shorter than "
              + interval
              + ", which is "
              + policy.interval().toMillis()
              + " ms",
          "make it at least as long");
      return policy;
    }
    return idle.map(policy::idle).orElse(policy);
  }

  private static boolean isNever(String text) {
    return text.strip().equalsIgnoreCase("never");
  }

  private static Optional<Duration> hashInterval(String text) {
    return isNever(text) ? Optional.empty() : Optional.of(Durations.positive(text));
  }

  private static Map<ScheduledTask, Schedule> schedules(SettingsGroup cluster) {
    ZoneId zone = cluster.value(TIME_ZONE.key(), Zones::required).orElse(UTC);
    SettingsGroup group = cluster.group(SCHEDULES.key());
    Map<ScheduledTask, Schedule> schedules = new EnumMap<>(ScheduledTask.class);
    for (ScheduledTask task : ScheduledTask.values()) {
      if (group.has(task.label())) {
        schedule(group, task.label(), zone).ifPresent(found -> schedules.put(task, found));
      }
    }
    if (cluster.has(RECLAIM_ABOVE.key()) && !group.has(ScheduledTask.RECLAIM.label())) {
      schedules.put(ScheduledTask.RECLAIM, Schedule.of("every 1m", zone));
    }
    SettingsWriter.USUAL_SCHEDULES.forEach(
        (task, when) -> {
          if (!group.has(task.label()) && isImplied(task, cluster, group, schedules)) {
            schedules.put(task, Schedule.of(when, zone));
          }
        });
    group.checkNames();
    return schedules;
  }

  /** Whether a task that the settings do not name gets its usual schedule. */
  private static boolean isImplied(
      ScheduledTask task,
      SettingsGroup cluster,
      SettingsGroup named,
      Map<ScheduledTask, Schedule> schedules) {
    boolean namesNone = Stream.of(ScheduledTask.values()).noneMatch(one -> named.has(one.label()));
    boolean forKeep = cluster.has(KEEP.key()) && !named.has(ScheduledTask.EXPIRE.label());
    return switch (task) {
      case VERIFY -> true;
      case DRILL -> !cluster.has(PREFIX.key());
      case EXPIRE -> forKeep;
      // Retention deletes whole bases with their logs, so it needs new ones.
      case BASE -> namesNone || (forKeep && !schedules.containsKey(ScheduledTask.SYNTHESIZE));
      case COMPACT -> namesNone || forKeep;
      case INSPECT -> namesNone;
      case SYNTHESIZE, COPY, DEFRAGMENT, RECLAIM -> false;
    };
  }

  /**
   * Reads a schedule: a cron expression alone, or a group with one and further settings; empty for
   * "never", which overrides the defaults.
   */
  private static Optional<Schedule> schedule(SettingsGroup schedules, String name, ZoneId zone) {
    if (schedules.isText(name)) {
      return schedules
          .text(name)
          .filter(text -> !isNever(text))
          .flatMap(text -> schedules.value(name, SettingValues::cron))
          .map(cron -> new Schedule(cron, zone, Schedule.Missed.RUN));
    }
    SettingsGroup group = schedules.group(name);
    Optional<String> cron =
        group.required("cron", "write cron: daily at 03:30", SettingValues::cron);
    ZoneId own = group.value(TIME_ZONE.key(), Zones::required).orElse(zone);
    Schedule.Missed missed =
        group.value("missed", SettingValues::missed).orElse(Schedule.Missed.RUN);
    group.checkNames();
    return cron.map(expression -> new Schedule(expression, own, missed));
  }

  private static WriterSettings writer(SettingsGroup group) {
    WriterSettings settings = WriterSettings.DEFAULT;
    Optional<Integer> level =
        group.value(
            COMPRESSION_LEVEL.key(),
            text -> (int) Numbers.between(1, WriterSettings.MAX_LEVEL, text));
    Optional<Integer> uploads =
        group.value(
            PARALLEL_UPLOADS.key(),
            text -> (int) Numbers.between(1, WriterSettings.MAX_UPLOADS, text));
    settings = level.map(settings::withCompressionLevel).orElse(settings);
    return uploads.map(settings::withUploads).orElse(settings);
  }

  private static ByteString parsePrefix(String text) {
    if (text.isEmpty()) {
      throw new LodestoneException(
          "an empty prefix means all keys", "omit it to back up the whole cluster");
    }
    return KeyText.parse(text);
  }

  private static void checkPrefix(SettingsGroup group, Map<ScheduledTask, Schedule> schedules) {
    for (ScheduledTask task :
        List.of(ScheduledTask.DRILL, ScheduledTask.DEFRAGMENT, ScheduledTask.RECLAIM)) {
      if (group.has(PREFIX.key()) && schedules.containsKey(task)) {
        group.mistake(
            PREFIX.key(),
            task.label() + " is scheduled, but works only for whole clusters",
            "write schedules: {" + task.label() + ": never}");
      }
    }
  }

  private static void checkCopy(
      SettingsGroup group, Map<ScheduledTask, Schedule> schedules, boolean hasCopy) {
    if (schedules.containsKey(ScheduledTask.COPY) && !hasCopy) {
      group.mistake(
          SCHEDULES.key(),
          "copy is scheduled, but there is no second repository",
          "write copy-to: s3://other-bucket/prefix");
    }
    if (hasCopy && !schedules.containsKey(ScheduledTask.COPY)) {
      group.mistake("copy-to", "nothing is copied without a copy schedule", "add schedules: copy");
    }
  }

  private static void checkRetention(SettingsGroup group, Map<ScheduledTask, Schedule> schedules) {
    if (schedules.containsKey(ScheduledTask.EXPIRE) && !group.has(KEEP.key())) {
      group.mistake(
          SCHEDULES.key(),
          "expire is scheduled, but no retention policy is set",
          "write keep: any point for 48 h, daily for 30 d");
    }
    if (group.has(KEEP.key()) && !schedules.containsKey(ScheduledTask.EXPIRE)) {
      group.mistake(
          KEEP.key(),
          "nothing expires without an expire schedule",
          "give expire a schedule, or omit it to use the default");
    }
  }
}
