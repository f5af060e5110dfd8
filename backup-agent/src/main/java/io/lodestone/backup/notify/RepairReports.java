package io.lodestone.backup.notify;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.NotifySettings;
import io.lodestone.backup.metrics.Notice;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the reports of a cluster's automatic repairs, and keeps those that were not delivered on
 * disk for the machine's agent. Each destination has its own file, so one that is down causes no
 * duplicates at the others. See {@code docs/formats/recovery-journal.md}. Immutable.
 */
@NullMarked
public final class RepairReports {
  private static final Logger LOG = LoggerFactory.getLogger(RepairReports.class);
  private static final String REPOSITORY = "repository";
  private static final int MAX_BYTES = 16 << 10;

  private final Path folder;
  private final String host;
  private final String cluster;
  private final NotifySettings settings;

  /** Stores a report in the repository, where {@code status} finds it. */
  public interface Recorder {
    void record(RepairNote note) throws IOException;
  }

  private interface Destination {
    void accept(RepairNote note) throws IOException, DeliveryException, InterruptedException;
  }

  public RepairReports(Machine machine, String cluster, NotifySettings settings) {
    this.folder =
        machine
            .resolve(StateDirectory.PATH)
            .resolve("unsent-" + URLEncoder.encode(cluster, StandardCharsets.UTF_8));
    this.host = machine.hostName();
    this.cluster = cluster;
    this.settings = settings;
  }

  /** Tries each receiver three times, and returns the names of those that have failed. */
  public List<String> send(RepairNote note) throws InterruptedException {
    List<String> failed = new ArrayList<>();
    for (Receiver receiver : new Receivers(settings).ofMessages()) {
      try (Outbox outbox = new Outbox(receiver, cluster, Duration.ofSeconds(1))) {
        if (!outbox.sendNow(notification(note), 3)) {
          failed.add(receiver.name());
        }
      }
    }
    return failed;
  }

  /** Keeps a report for these receivers. When this returns, it is on disk. */
  public void keep(RepairNote note, List<String> receivers) throws IOException {
    for (String receiver : receivers) {
      PrivateFiles.createDirectories(folder);
      DurableFiles.replace(folder.resolve(note.at().toEpochMilli() + "." + receiver), note.text());
      DurableFiles.syncDirectory(DurableFiles.parent(folder));
    }
  }

  public void keepForRepository(RepairNote note) throws IOException {
    keep(note, List.of(REPOSITORY));
  }

  /** Tries the kept reports once, the oldest first. Those that fail are logged, and stay. */
  public void deliverKept(Recorder repository) throws InterruptedException {
    if (Files.isDirectory(folder)) {
      for (Receiver receiver : new Receivers(settings).ofMessages()) {
        deliver(receiver.name(), note -> receiver.send(notification(note)));
      }
      deliver(REPOSITORY, repository::record);
    }
  }

  private void deliver(String name, Destination destination) throws InterruptedException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().matches("[0-9]{1,15}\\." + name)) {
          destination.accept(read(file));
          Files.deleteIfExists(file);
        }
      }
    } catch (DeliveryException e) {
      logFailure(name, e.reason());
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      logFailure(name, FailureText.reason(e));
    }
  }

  private static RepairNote read(Path file) throws IOException {
    String name = file.getFileName().toString();
    try (InputStream in = Files.newInputStream(file)) {
      return new RepairNote(
          Instant.ofEpochMilli(Long.parseLong(name.substring(0, name.indexOf('.')))),
          new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
    }
  }

  private void logFailure(String destination, String reason) {
    LOG.atWarn()
        .addKeyValue("cluster", cluster)
        .addKeyValue("destination", destination)
        .addKeyValue("reason", reason)
        .log("cannot deliver the report of a repair yet");
  }

  private Notification notification(RepairNote note) {
    return new Notification(
        Notification.Event.NOTICE,
        Notice.REPAIR.label(),
        cluster,
        host,
        note.at(),
        note.text(),
        Optional.empty());
  }
}
