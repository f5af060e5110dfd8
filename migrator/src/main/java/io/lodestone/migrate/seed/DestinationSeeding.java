package io.lodestone.migrate.seed;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.DestinationSeed;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Writes the destination's initial data from a snapshot of the source, and waits until the
 * destination is running. Leases get a TTL of years, so that none expires before its client has
 * moved.
 */
public final class DestinationSeeding {

  private static final Duration POLL = Duration.ofMillis(100);

  private final DestinationSeed seed;
  private final boolean placeholders;
  private final MigrationStateTracker tracker;

  public DestinationSeeding(DestinationSeed seed, MigrationStateTracker tracker) {
    this(seed, false, tracker);
  }

  /**
   * Seeds members that follow a shipped log. Their leases need no holding, since they have no
   * leader.
   */
  public static DestinationSeeding withPlaceholders(
      DestinationSeed seed, MigrationStateTracker tracker) {
    return new DestinationSeeding(seed, true, tracker);
  }

  private DestinationSeeding(
      DestinationSeed seed, boolean placeholders, MigrationStateTracker tracker) {
    this.placeholders = placeholders;
    this.seed = seed;
    this.tracker = tracker;
  }

  /** Removes what an earlier run, which the journal records, has left unfinished. */
  public void discard() throws IOException {
    for (Path target : seed.targets()) {
      InPlaceDirectory.delete(target);
      Path parent = DurableFiles.parent(target);
      if (Files.isDirectory(parent)) {
        try (DirectoryStream<Path> partial =
            Files.newDirectoryStream(parent, target.getFileName() + ".partial-*")) {
          for (Path left : partial) {
            DurableFiles.deleteTree(left);
          }
        }
      }
    }
  }

  /** Begins to write the destination's data. Its Raft log starts a little above the source's. */
  public OfflineDestinationWriter destinationWriter(EtcdConnection source) throws IOException {
    LeasePolicy leases = placeholders ? LeasePolicy.FULL : LeasePolicy.HOLD;
    return new OfflineDestinationWriter(
        seed.open(new StoreImportOptions(leases, 0), revision -> RaftIndexes.above(source)),
        placeholders,
        tracker);
  }

  /**
   * Writes every member's data. When this returns, they are on disk and recorded in the journal.
   */
  public void write(RevisionStream stream, EtcdConnection source)
      throws IOException, InterruptedException {
    try (OfflineDestinationWriter writer = destinationWriter(source)) {
      Optional<StreamItem> item = Optional.empty();
      while (!(item.isPresent() && item.get() instanceof Complete)) {
        tracker.checkRequests();
        item = stream.poll(POLL);
        if (item.isPresent()) {
          writer.accept(item.get());
        }
      }
      writer.finish();
    }
  }

  /** Runs the start command, or starts the members on their hosts. Returns false if they run. */
  @CanIgnoreReturnValue
  public static boolean startUnlessRunning(MigrationContext migration)
      throws IOException, InterruptedException {
    EtcdConnection destination = migration.destination();
    MigrationOptions options = migration.options();
    if (options.hosts().isPresent()
        && options.seed().orElse(null) instanceof NewEtcdDirectories seeded) {
      for (MemberSpec member : seeded.cluster().members()) {
        options
            .hosts()
            .get()
            .start(member, Objects.requireNonNull(seeded.directories().get(member.name())));
      }
      return true;
    }
    if (options.settings().hooks().start().isEmpty()
        || destination.isRunning(destination.endpoints().get(0))) {
      return false;
    }
    migration.tracker().waitFor("the start command");
    migration.hooks().run("start", options.settings().hooks().start());
    return true;
  }

  /** Waits until each of the destination's endpoints answers. */
  public static void awaitStart(
      EtcdConnection destination, Duration timeout, MigrationStateTracker tracker)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Endpoint endpoint : destination.endpoints()) {
      for (Optional<String> reason = whyNotReady(destination, endpoint);
          reason.isPresent();
          reason = whyNotReady(destination, endpoint)) {
        tracker.waitFor("the destination's member at " + endpoint + ": " + reason.get());
        tracker.checkRequests();
        if (System.nanoTime() - deadline > 0) {
          throw new LodestoneException(
              "the destination's member at "
                  + endpoint
                  + " was not started within "
                  + timeout.toSeconds()
                  + " s: "
                  + reason.get(),
              "start every member of the destination, on the directory written for it if there"
                  + " is one, then resume");
        }
        TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      }
    }
  }

  /** Waits until any of the destination's endpoints has a leader. */
  public static void awaitLeader(
      EtcdConnection destination, Duration timeout, MigrationStateTracker tracker)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (destination.endpoints().stream()
        .allMatch(member -> whyNotReady(destination, member).isPresent())) {
      tracker.checkRequests();
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "no member of the destination had a leader within "
                + timeout.toSeconds()
                + " s"
                + destination.lastFailure().map(e -> ": " + e.getMessage()).orElse(""),
            "start every member of the destination, then resume");
      }
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
    }
  }

  private static Optional<String> whyNotReady(EtcdConnection cluster, Endpoint endpoint) {
    try {
      return cluster.status(endpoint).getLeader() == 0
          ? Optional.of("it has no leader")
          : Optional.empty();
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }
}
