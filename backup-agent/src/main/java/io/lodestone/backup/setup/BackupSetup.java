package io.lodestone.backup.setup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.backup.AgentListener;
import io.lodestone.backup.Backup;
import io.lodestone.backup.BackupReport;
import io.lodestone.backup.SourceKeyReader;
import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.NotifySettings;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.backup.notify.Receivers;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClientRemedy;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.BucketReport;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.ProbeObjects;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.drill.DrillReport;
import io.lodestone.restore.drill.RepositoryDrill;
import io.lodestone.restore.drill.StockEtcd;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the scheduled backups of a cluster:
 *
 * <pre>{@code
 * BackupSetup.of(cluster, "s3://backups/prod", Path.of("/etc/lodestone/agent.yaml")).run();
 * }</pre>
 *
 * <p>It tries the cluster, the repository and the receivers of notifications, makes a key, takes
 * the first backup, and proves it by a drill. The settings appear only when all of that has worked,
 * so after a failure the same setup can run again. It never replaces a cluster's settings or a key.
 * Confined to one thread, and used once.
 */
public final class BackupSetup {
  public static final String DEFAULT_KEEP =
      "any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year";

  private static final Logger LOG = LoggerFactory.getLogger(BackupSetup.class);
  static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final ClientOptions cluster;
  private final String repository;
  private final Path file;
  private final Map<String, String> urls = new LinkedHashMap<>();
  private final List<Shortfall> shortfalls = new ArrayList<>();
  private String name = "default";
  private Optional<ObjectStoreCredentials> credentials = Optional.empty();
  private Optional<String> keyset = Optional.empty();
  private boolean encrypts = true;
  private boolean keepsFiles;
  private boolean forService;
  private Optional<AgentSettings> existing = Optional.empty();
  private LongConsumer progress = rows -> {};
  private Optional<Path> etcdBinary = Optional.empty();
  private boolean searchesForEtcd = true;
  private RetentionPolicy keep = RetentionPolicy.parse(DEFAULT_KEEP);
  private Optional<Path> command = Optional.empty();
  private Consumer<String> steps = step -> LOG.atInfo().log(step);

  /** The kinds of receivers that have a URL. */
  public enum UrlReceiver {
    WEBHOOK,
    SLACK,
    PING
  }

  /**
   * What was set up.
   *
   * @param keyset the address of the keys; empty if the backup is not encrypted
   * @param provedRevision the revision that the drill has restored
   * @param shortfalls what the settings ask for, and the bucket does not allow
   */
  public record Result(
      ClusterSettings settings,
      Optional<String> keyset,
      Lineage lineage,
      long provedRevision,
      List<Shortfall> shortfalls) {}

  private BackupSetup(ClientOptions cluster, String repository, Path file) {
    this.cluster = cluster;
    this.repository = repository;
    this.file = file;
  }

  /**
   * Describes a setup.
   *
   * @param cluster one member is enough
   * @param settings the file to write; secrets are kept beside it
   */
  public static BackupSetup of(ClientOptions cluster, String repository, Path settings) {
    ObjectStores.check(repository);
    return new BackupSetup(cluster, addressInSettings(repository), settings.toAbsolutePath());
  }

  /** Returns a repository's address as a setup writes it. */
  public static String addressInSettings(String repository) {
    return ObjectStores.folder(repository)
        .map(folder -> folder.toAbsolutePath().normalize().toString())
        .orElse(repository.strip());
  }

  ClientOptions cluster() {
    return cluster;
  }

  String repository() {
    return repository;
  }

  Optional<String> keyset() {
    return keyset;
  }

  /** Sets the cluster's name in the settings, logs and messages. */
  @CanIgnoreReturnValue
  public BackupSetup named(String chosen) {
    AgentConfigFile.requireName(chosen);
    name = chosen;
    return this;
  }

  /** Adds the cluster to the existing settings, which must not have it yet. */
  @CanIgnoreReturnValue
  public BackupSetup addingToSettings() {
    existing = Optional.of(AgentSettings.read(file));
    return this;
  }

  /** Keeps these credentials in files. Without them, the agent takes those of its environment. */
  @CanIgnoreReturnValue
  public BackupSetup withCredentials(ObjectStoreCredentials keys) {
    credentials = Optional.of(keys);
    return this;
  }

  /** Encrypts with the keyset at this address, instead of a new one. */
  @CanIgnoreReturnValue
  public BackupSetup withKeyset(String address) {
    boolean isPath = !address.matches("[a-z][a-z0-9+-]+:.*");
    keyset = Optional.of(isPath ? FilePaths.parse(address).toAbsolutePath().toString() : address);
    return this;
  }

  @CanIgnoreReturnValue
  public BackupSetup withoutEncryption() {
    encrypts = false;
    return this;
  }

  /** Also keeps this machine's certificates and settings, if the backup is encrypted. */
  @CanIgnoreReturnValue
  public BackupSetup keepingFiles() {
    keepsFiles = true;
    return this;
  }

  /**
   * Makes the settings' folder complete for a service: copies a keyset that is named by its path
   * there, and keeps the other files in the backup.
   */
  @CanIgnoreReturnValue
  BackupSetup forService() {
    forService = true;
    return this;
  }

  /** Receives the number of rows that the first backup, and then the drill, has copied so far. */
  @CanIgnoreReturnValue
  public BackupSetup countingRows(LongConsumer listener) {
    progress = listener;
    return this;
  }

  /** Has drills start this etcd on the restored data. By default, the setup looks for one. */
  @CanIgnoreReturnValue
  public BackupSetup drillingWith(Path etcd) {
    etcdBinary = Optional.of(etcd.toAbsolutePath());
    return this;
  }

  /** Does not look for an etcd program. */
  @CanIgnoreReturnValue
  public BackupSetup withoutEtcdSearch() {
    searchesForEtcd = false;
    return this;
  }

  /** Sets the retention. The default is {@link #DEFAULT_KEEP}. */
  @CanIgnoreReturnValue
  public BackupSetup keeping(RetentionPolicy policy) {
    keep = policy;
    return this;
  }

  @CanIgnoreReturnValue
  public BackupSetup notifying(UrlReceiver receiver, String url) {
    NotifySettings.parseUrl(url);
    urls.put(receiver.name().toLowerCase(Locale.ROOT), url.strip());
    return this;
  }

  /** Runs this program for each notification. */
  @CanIgnoreReturnValue
  public BackupSetup notifying(Path program) {
    command = Optional.of(program);
    return this;
  }

  /** Receives a sentence for each step. Without this, they are logged. */
  @CanIgnoreReturnValue
  public BackupSetup reportingTo(Consumer<String> listener) {
    steps = listener;
    return this;
  }

  /** Runs the setup. Every failure has a hint. */
  public Result run() throws IOException, InterruptedException {
    if (existing.isEmpty()) {
      requireNoSettings(file);
    }
    ClientOptions source = withAllMembers();
    existing.ifPresent(settings -> requireAddable(settings, source));
    Optional<Path> etcd = etcdForDrills();
    PrivateFiles.createDirectories(DurableFiles.parent(file));
    Optional<String> keys = keysFor(prepareRepository());
    Optional<Path> outside =
        keys.filter(address -> forService && address.startsWith("/"))
            .map(Path::of)
            .filter(path -> !DurableFiles.parent(path).equals(file.getParent()));
    if (outside.isEmpty()) {
      return write(source, keys, etcd);
    }
    Path copy = SettingsDraft.secretFile(file, name, "keyset.json");
    boolean existed = Files.exists(copy);
    try {
      copyKeyset(outside.get(), copy);
      return write(source, Optional.of(copy.toString()), etcd);
    } finally { // The keyset may have been the wrong one, and must not block the next attempt.
      if (!existed && (Files.notExists(file) || !AgentSettings.read(file).names().contains(name))) {
        Files.deleteIfExists(copy);
      }
    }
  }

  /** Without its endpoints, a setup finds the main member, which is usually backed up already. */
  private void requireAddable(AgentSettings settings, ClientOptions source) {
    // An agent would refuse to reload settings with a mistake.
    AgentConfig unused = new AgentConfigFile(file, variables()).read();
    MemberUrls urls = new MemberUrls(source.endpoints());
    for (AgentSettings.Cluster other : settings.clusters()) {
      if (other.name().equals(name)) {
        requireNoSettings(file);
      }
      if (keyset.filter(address -> address.startsWith("env:")).isPresent()
          && ClusterValues.keptFiles(other)
              .contains(file.resolveSibling(AgentUnit.ENVIRONMENT).toString())) {
        throw new InvalidConfigException(
            "the backup of cluster "
                + other.name()
                + " keeps the agent's variables, so it would get this keyset",
            "give the keyset as a file");
      }
      if (urls.matches(other, variables())) {
        throw new InvalidConfigException(
                "the cluster at "
                    + source.endpoints().get(0)
                    + " is in "
                    + file
                    + " already, as "
                    + other.name(),
                "for a second repository, give that entry copy-to; otherwise name the cluster that you mean")
            .remediedBy(ClientRemedy.NAME_ENDPOINTS, RecoveryRemedy.NAME_INSTALLATION);
      }
    }
  }

  private Map<String, String> variables() {
    return AgentVariables.beside(file, System.getenv()).all();
  }

  private void copyKeyset(Path original, Path copy) throws IOException {
    String text = TextFile.read(original);
    if (Files.notExists(copy)) {
      DurableFiles.replace(copy, text, OWNER_ONLY);
      steps.accept("copied the keyset to " + copy + ", where the agent reads it");
    } else if (!TextFile.read(copy).strip().equals(text.strip())) {
      throw new InvalidConfigException(
          copy + " already contains another keyset", "move it to a safe place, and run this again");
    }
  }

  private Result write(ClientOptions source, Optional<String> keys, Optional<Path> etcd)
      throws IOException, InterruptedException {
    Path variables = file.resolveSibling(AgentUnit.ENVIRONMENT);
    if (forService && Files.notExists(variables)) {
      DurableFiles.replace(variables, "", OWNER_ONLY);
    }
    SettingsDraft draft =
        new SettingsDraft(
            file,
            name,
            source,
            repository,
            credentials,
            keys,
            keepsFiles && keys.isPresent(),
            // A keyset in a variable would be kept along with the unit's other variables.
            forService && keys.filter(address -> address.startsWith("env:")).isEmpty(),
            keep,
            urls,
            command,
            etcd);
    String text = existing.map(draft::addedTo).orElseGet(draft::toYaml);
    for (Map.Entry<Path, String> secret : draft.secrets().entrySet()) {
      DurableFiles.replace(secret.getKey(), secret.getValue() + "\n", OWNER_ONLY);
    }
    try (SettingsEdit edit = SettingsEdit.of(file, text)) {
      Result result = prove(new AgentConfigFile(edit.untried(), variables()).read(), keys);
      if (existing.isEmpty()) {
        edit.create();
      } else if (AgentSettings.read(file).equals(existing.get())
          && TextFile.read(edit.untried()).equals(text)) {
        edit.replace();
      } else {
        throw new LodestoneException(file + " was changed during the setup", "run this again");
      }
      return result;
    }
  }

  /** Fails with a hint if there are settings in that file already. */
  public static void requireNoSettings(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new InvalidConfigException(
              file + " already contains settings",
              "to finish an earlier setup, repeat its whole command; to add a cluster, give it a name that the file does not have")
          .remediedBy(RestoreRemedy.NAME_CLUSTER);
    }
  }

  /** Fails with a hint unless an earlier setup has done all that this one describes. */
  void requireDoneBy(Result earlier, Map<String, String> environment) throws IOException {
    ClusterSettings settings = earlier.settings();
    NotifySettings receivers = settings.notifications();
    Map<String, Optional<ReloadingSecret>> saved =
        Map.of(
            "webhook", receivers.webhook(), "slack", receivers.slack(), "ping", receivers.ping());
    requireSame("encryption", encrypts == earlier.keyset().isPresent());
    if (keyset.isPresent() && !keyset.equals(earlier.keyset())) { // It may have been copied.
      String text = ServiceEnvironment.keysetText(keyset.get(), environment).strip();
      String used = ServiceEnvironment.keysetText(earlier.keyset().orElseThrow(), environment);
      requireSame("keyset", !text.isEmpty() && text.equals(used.strip()));
    }
    requireSame(
        "retention", settings.keep().map(RetentionPolicy::text).equals(Optional.of(keep.text())));
    requireSame("etcd program", etcdBinary.isEmpty() || etcdBinary.equals(settings.etcdBinary()));
    urls.forEach(
        (receiver, url) ->
            requireSame(
                receiver,
                saved
                    .getOrDefault(receiver, Optional.empty())
                    .map(ReloadingSecret::value)
                    .equals(Optional.of(url))));
    command.ifPresent(
        program ->
            requireSame(
                "notification command",
                receivers.command().equals(List.of(program.toAbsolutePath().toString()))));
    // Clusters that were set up alike have the same id.
    requireSame(
        "endpoint", cluster.endpoints().stream().anyMatch(settings.source().endpoints()::contains));
    try (EtcdConnection connection = EtcdConnection.open(cluster)) {
      requireSame("cluster", connection.clusterId().value() == earlier.lineage().clusterId());
    }
  }

  private void requireSame(String setting, boolean isSame) {
    if (!isSame) {
      throw new InvalidConfigException(
          file + " already contains settings, whose " + setting + " differs from this command's",
          "to finish an earlier setup, repeat its options; otherwise edit that file, or use a different one");
    }
  }

  /** A program that was named has to work. One that was merely found is left out if it does not. */
  private Optional<Path> etcdForDrills() throws IOException, InterruptedException {
    Optional<Path> program = searchesForEtcd ? etcdBinary.or(StockEtcd::find) : etcdBinary;
    if (program.isPresent()) {
      try {
        steps.accept(
            "drills will start etcd "
                + StockEtcd.versionOf(program.get())
                + " from "
                + program.get());
        return program;
      } catch (IOException | InvalidConfigException e) {
        if (etcdBinary.isPresent()) {
          throw e;
        }
        steps.accept("warning: " + e.getMessage());
      }
    }
    if (searchesForEtcd) {
      steps.accept(
          "found no etcd program, so drills run only their own checks; set etcd-binary to add one");
    }
    return Optional.empty();
  }

  /** Adds the other members that answer to the same certificates, so that one may fail. */
  private ClientOptions withAllMembers() {
    List<Endpoint> endpoints = new ArrayList<>(cluster.endpoints());
    try (EtcdConnection connection = EtcdConnection.open(cluster)) {
      long revision = connection.revision();
      ClusterSurvey survey =
          ClusterSurvey.of(connection).withAdvertisedUrls(connection, cluster.callTimeout());
      survey.reachable().stream()
          .map(MemberStatus::endpoint)
          .filter(own -> !cluster.endpoints().contains(own))
          .forEach(endpoints::add);
      survey
          .failures()
          .values()
          .forEach(failure -> steps.accept("warning: " + failure.getMessage()));
      steps.accept(
          "the cluster is at revision "
              + revision
              + "; using "
              + endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(", ")));
    }
    return cluster.withEndpoints(endpoints);
  }

  /** Creates the repository and checks its bucket. Returns whether it has backups already. */
  private boolean prepareRepository() throws IOException {
    try (ObjectStore store = ObjectStores.open(repository, credentials)) {
      Repository opened = Repository.openOrCreate(store);
      Optional<BucketReport> bucket = opened.store().checkBucket();
      bucket.ifPresent(BucketReport::requireSafe);
      if (bucket.isPresent()) {
        new ProbeObjects().requireLargeUpload(store);
      }
      boolean used = !opened.lineages().isEmpty();

      steps.accept(
          store.location()
              + (used ? " already has backups, which will be continued" : " is writable"));
      bucket.ifPresent(report -> report.describe().forEach(steps));
      bucket.stream()
          .flatMap(report -> report.faults().stream())
          .filter(fault -> fault.feature() == BucketReport.Feature.DELETION)
          .forEach(
              fault ->
                  shortfalls.add(
                      new Shortfall(
                          "the backup works, but nothing can expire: " + fault.text(),
                          fault.hint())));
      return used;
    }
  }

  private Optional<String> keysFor(boolean usedRepository) throws IOException {
    if (!encrypts || keyset.isPresent()) {
      return keyset;
    }
    Path keys = SettingsDraft.secretFile(file, name, "keyset.json");
    if (Files.notExists(keys)) {
      if (usedRepository) {
        throw new InvalidConfigException(
                "the repository has backups that a new key could not read",
                "use the keyset that they were written with")
            .remediedBy(RepositoryRemedy.NAME_KEYSET);
      }
      DurableFiles.replace(keys, Keyset.generate().toJson() + "\n", OWNER_ONLY);
      steps.accept("created a key: " + keys);
    }
    return Optional.of(keys.toString());
  }

  private Result prove(AgentConfig config, Optional<String> keys)
      throws IOException, InterruptedException {
    ClusterSettings settings =
        config.clusters().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "the keyset cannot be opened now",
                        "check its key service, and run this again"));
    testNotifications(settings, config.agentId());
    try (EtcdConnection connection = EtcdConnection.open(settings.source());
        ObjectStore store = settings.repository().open()) {
      Repository opened = Repository.open(store, settings.repository().cipher());
      steps.accept("taking the first backup");
      BackupReport backup =
          Backup.of(connection, opened)
              .named(name)
              .listener(
                  new AgentListener() {
                    @Override
                    public void captured(long records) {
                      progress.accept(records);
                    }
                  })
              .untilCaughtUp()
              .withoutRetries()
              // The agent's own files are not complete yet. It adds them when it starts.
              .keepFiles(new FileSelection(settings.files().known(), List.of()))
              .spoolDirectory(config.spoolDirectory())
              .run();
      steps.accept("backed up revision " + backup.durable());
      reportMembers(opened, backup.lineage());
      steps.accept("testing a restore");
      RepositoryDrill.Outcome outcome =
          new RepositoryDrill(opened, config.spoolDirectory(), Optional.empty(), progress)
              .withEtcd(settings.etcdBinary())
              .comparingWith(new SourceKeyReader(connection, opened, settings.flush().hashes()))
              .run(backup.lineage());
      DrillReport drill = outcome.report();
      if (!drill.violations().isEmpty()) {
        throw new CorruptDataException(
            "the drill failed: " + String.join("; ", drill.violations()),
            "if its etcd program is not the release that the members run, name that one, or none");
      }
      if (!drill.proved()) {
        throw new CorruptDataException(
            "the data restored by the drill differs from what was backed up",
            "a restore drill on this repository shows what differs");
      }
      steps.accept(
          "restored it in a drill"
              + drill.etcdVersion().map(version -> " with etcd " + version).orElse("")
              + (drill.captured().isPresent() ? ", and its hash equals the cluster's" : "")
              + (drill.sourceKeysEqual() ? ", and its keys equal the cluster's" : ""));
      outcome.quotaAdvice().ifPresent(steps);
      return new Result(
          settings, keys, backup.lineage(), drill.transfer().revision(), List.copyOf(shortfalls));
    }
  }

  /** A drill proves nothing while it is unknown which member is right. */
  private void reportMembers(Repository opened, Lineage lineage) throws IOException {
    for (BackupVerdict.Finding finding : BackupVerdict.read(opened, lineage).findings()) {
      boolean diverged = finding.kind() == BackupVerdict.Kind.MEMBER_DIVERGED;
      if (diverged && new MemberChecks(opened.log(lineage)).read().open().isPresent()) {
        throw new CorruptDataException(finding.text(), finding.hint());
      }
      if (diverged || finding.kind() == BackupVerdict.Kind.MEMBER_EXCLUDED) {
        steps.accept("warning: " + finding.text() + "; " + finding.hint());
      }
    }
  }

  private void testNotifications(ClusterSettings settings, String agent)
      throws InterruptedException {
    new Receivers(settings.notifications())
        .sendTest(name, agent)
        .forEach(
            (receiver, failure) -> {
              if (failure.isPresent()) {
                throw new LodestoneException(
                    "the test notification via " + receiver + " failed: " + failure.get(),
                    "fix that receiver, or omit it");
              }
              steps.accept("sent a test notification via " + receiver);
            });
  }
}
