package io.lodestone.backup.config;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.SourceHashPolicy;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.TlsOptions;
import io.lodestone.repository.RepositoryReference;
import io.lodestone.repository.RetentionPolicy;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStoreCredentials;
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

/** Reads the section for one cluster in the settings file of a backup agent. */
final class ClusterSettingsReader {
  private static final ZoneId UTC = ZoneId.of("UTC");

  /** The default of etcd's {@code --quota-backend-bytes}. */
  private static final long QUOTA_BYTES = 2L << 30;

  private static final int RECLAIM_PERCENT = 80;

  /** Retention deletes whole bases with their logs, so it needs new ones. */
  private static final Map<ScheduledTask, String> NEEDED_BY_KEEP =
      Map.of(
          ScheduledTask.BASE, "daily at 02:30",
          ScheduledTask.COMPACT, "every 10m",
          ScheduledTask.EXPIRE, "daily at 04:00");

  private final SecretReader secrets;

  ClusterSettingsReader(SecretReader secrets) {
    this.secrets = secrets;
  }

  /**
   * Reads the settings of a cluster. Empty if a required one is missing, which is then among the
   * mistakes.
   */
  Optional<ClusterSettings> read(String name, SettingsGroup group) {
    Optional<ClientOptions> source = source(group.group("source"));
    Optional<ByteString> prefix = group.value("prefix", ClusterSettingsReader::prefix);
    Optional<RepositorySettings> repository = repository(group);
    Optional<RepositorySettings> copyTo = copyTo(group);
    WriterSettings writer = writer(group);
    FlushPolicy seal = flushPolicy(group);
    Optional<Double> uploadRate =
        group.value("upload-rate", text -> (double) SettingValues.size(text));
    Optional<Double> baseUploadRate =
        group.value("base-upload-rate", text -> (double) SettingValues.size(text));
    Map<ScheduledTask, Schedule> schedules = schedules(group);
    Optional<RetentionPolicy> keep =
        group.values("keep", RetentionPolicy::parse).stream().reduce(RetentionPolicy::and);
    long quotaBytes = group.value("quota-bytes", SettingValues::size).orElse(QUOTA_BYTES);
    int reclaimPercent =
        group.value("reclaim-above", SettingValues::percent).orElse(RECLAIM_PERCENT);
    boolean compares = group.value("compare-snapshots", Booleans::required).orElse(true);
    FileSelection files =
        group.list("keep-files", FileSelection::parse).stream()
            .reduce(FileSelection.NONE, FileSelection::and);
    // A keyset that cannot be read is reported as such.
    boolean namesKeyset = !group.isText("repository") && group.group("repository").has("keyset");
    if (!files.isEmpty()
        && !namesKeyset
        && repository.filter(it -> it.cipher().newest().isEmpty()).isPresent()) {
      group.mistake(
          "keep-files",
          "files can be kept only in an encrypted backup, because they contain private keys",
          "give the repository a keyset");
    }
    NotifySettings notifications = new AlarmSettingsReader(secrets).notifications(group, seal);
    Optional<DeletionPolicy> deletions = AlarmSettingsReader.deletions(group);
    Optional<ClientOptions> movesTo =
        group.has("moves-to")
            ? cluster(
                group.group("moves-to"),
                source
                    .map(any -> ClusterAccess.read(group.group("source")))
                    .orElse(ClusterAccess.NONE))
            : Optional.empty();
    if (movesTo.isPresent() && prefix.isPresent()) {
      group.mistake(
          "moves-to",
          "a prefix backup cannot follow a migration",
          "change its source after the cutover");
    }
    boolean expiresPredecessors =
        group.value("expire-predecessors", Booleans::required).orElse(false);
    if (expiresPredecessors && !group.has("keep")) {
      group.mistake(
          "expire-predecessors",
          "earlier lineages cannot expire without a retention policy",
          "write keep: any point for 48 h, daily for 30 d");
    }
    Optional<Path> etcdBinary = group.value("etcd-binary", FilePaths::parse);
    boolean creates = group.value("create-repository", Booleans::required).orElse(true);
    checkRetention(group, schedules);
    checkCopy(group, schedules);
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
                creates));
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
    // A cluster with a CA of its own inherits nothing about how its servers are verified.
    ClusterAccess inherited =
        own.tls().caFile().isPresent()
            ? defaults.withTls(defaults.tls().onlyCertificate())
            : defaults;
    return Optional.of(own.or(inherited).toClientOptions(secrets.environment()));
  }

  /** Reads the repository: an address alone, or a group with an address and its keys. */
  Optional<RepositorySettings> repository(SettingsGroup cluster) {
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
    Optional<ReloadingSecret> access = secrets.find(group, "access-key");
    Optional<ReloadingSecret> secret = secrets.find(group, "secret-key");
    Optional<ReloadingSecret> token = secrets.find(group, "session-token");
    group.checkNames();
    Optional<ObjectStoreCredentials> credentials =
        access.flatMap(id -> secret.map(key -> new ObjectStoreCredentials(id, key, token)));
    return reference.map(found -> new RepositorySettings(found.address(), credentials, cipher));
  }

  /** Reads when captured changes become durable. */
  static FlushPolicy flushPolicy(SettingsGroup group) {
    FlushPolicy policy = FlushPolicy.DEFAULT;
    String interval = group.either("flush-interval", "seal-interval");
    policy = group.value(interval, Durations::positive).map(policy::every).orElse(policy);
    String size = group.either("flush-size", "seal-size");
    policy = group.value(size, SettingValues::size).map(policy::atMost).orElse(policy);
    SourceHashPolicy hashes = SourceHashPolicy.DEFAULT;
    hashes =
        group
            .value("hash-interval", ClusterSettingsReader::hashInterval)
            .map(hashes::every)
            .orElse(hashes);
    hashes =
        group.value("hash-max-size", SettingValues::sizeLimit).map(hashes::upTo).orElse(hashes);
    policy = policy.hashed(hashes);
    Optional<Duration> idle = group.value("idle-interval", Durations::positive);
    if (idle.isPresent() && idle.get().compareTo(policy.interval()) < 0) {
      group.mistake(
          "idle-interval",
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
    ZoneId zone = cluster.value("time-zone", Zones::required).orElse(UTC);
    SettingsGroup group = cluster.group("schedules");
    Map<ScheduledTask, Schedule> schedules = new EnumMap<>(ScheduledTask.class);
    for (ScheduledTask task : ScheduledTask.values()) {
      if (group.has(task.label())) {
        schedule(group, task.label(), zone).ifPresent(found -> schedules.put(task, found));
      }
    }
    if (cluster.has("reclaim-above") && !group.has(ScheduledTask.RECLAIM.label())) {
      schedules.put(ScheduledTask.RECLAIM, Schedule.of("every 1m", zone));
    }
    if (cluster.has("keep") && !group.has(ScheduledTask.EXPIRE.label())) {
      NEEDED_BY_KEEP.forEach(
          (task, when) -> {
            boolean synthesized =
                task == ScheduledTask.BASE && schedules.containsKey(ScheduledTask.SYNTHESIZE);
            if (!group.has(task.label()) && !synthesized) {
              schedules.put(task, Schedule.of(when, zone));
            }
          });
    }
    group.checkNames();
    return schedules;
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
    ZoneId own = group.value("time-zone", Zones::required).orElse(zone);
    Schedule.Missed missed =
        group.value("missed", SettingValues::missed).orElse(Schedule.Missed.RUN);
    group.checkNames();
    return cron.map(expression -> new Schedule(expression, own, missed));
  }

  private static WriterSettings writer(SettingsGroup group) {
    WriterSettings settings = WriterSettings.DEFAULT;
    Optional<Integer> level =
        group.value(
            "compression-level", text -> (int) Numbers.between(1, WriterSettings.MAX_LEVEL, text));
    Optional<Integer> uploads =
        group.value(
            "parallel-uploads", text -> (int) Numbers.between(1, WriterSettings.MAX_UPLOADS, text));
    settings = level.map(settings::withCompressionLevel).orElse(settings);
    return uploads.map(settings::withUploads).orElse(settings);
  }

  private static ByteString prefix(String text) {
    if (text.isEmpty()) {
      throw new LodestoneException(
          "an empty prefix means all keys", "omit it to back up the whole cluster");
    }
    return KeyText.parse(text);
  }

  private static void checkPrefix(SettingsGroup group, Map<ScheduledTask, Schedule> schedules) {
    for (ScheduledTask task :
        List.of(ScheduledTask.DRILL, ScheduledTask.DEFRAGMENT, ScheduledTask.RECLAIM)) {
      if (group.has("prefix") && schedules.containsKey(task)) {
        group.mistake(
            "prefix",
            task.label() + " is scheduled, but works only for whole clusters",
            "write schedules: {" + task.label() + ": never}");
      }
    }
  }

  private static void checkCopy(SettingsGroup group, Map<ScheduledTask, Schedule> schedules) {
    if (schedules.containsKey(ScheduledTask.COPY) && !group.has("copy-to")) {
      group.mistake(
          "schedules",
          "copy is scheduled, but there is no second repository",
          "write copy-to: s3://other-bucket/prefix");
    }
    if (group.has("copy-to") && !schedules.containsKey(ScheduledTask.COPY)) {
      group.mistake("copy-to", "nothing is copied without a copy schedule", "add schedules: copy");
    }
  }

  private static void checkRetention(SettingsGroup group, Map<ScheduledTask, Schedule> schedules) {
    if (schedules.containsKey(ScheduledTask.EXPIRE) && !group.has("keep")) {
      group.mistake(
          "schedules",
          "expire is scheduled, but no retention policy is set",
          "write keep: any point for 48 h, daily for 30 d");
    }
    if (group.has("keep") && !schedules.containsKey(ScheduledTask.EXPIRE)) {
      group.mistake(
          "keep",
          "nothing expires without an expire schedule",
          "give expire a schedule, or omit it to use the default");
    }
  }
}
