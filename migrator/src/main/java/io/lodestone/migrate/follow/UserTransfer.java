package io.lodestone.migrate.follow;

import com.google.common.collect.Lists;
import io.lodestone.client.Credentials;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees to it that the destination has the source's users, roles and passwords at the cutover. Their
 * changes are not followed, since each would cost a snapshot. Confined to the migration's thread.
 */
public final class UserTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(UserTransfer.class);

  private final MigrationContext migration;
  private final RunningDestination destination;

  /** The source's count of changes when the destination was last found to have them all. */
  private Optional<AuthState> confirmed = Optional.empty();

  public UserTransfer(MigrationContext migration, RunningDestination destination) {
    this.migration = migration;
    this.destination = destination;
  }

  private boolean isWanted() {
    return areUsersMoved(migration);
  }

  /** Whether the destination gets the source's users, by the options or to keep its guard. */
  public static boolean areUsersMoved(MigrationContext migration) {
    return migration.options().seed().isPresent()
        || migration.options().settings().copyUsers()
        || migration.journal().entries().stream()
            .anyMatch(entry -> entry.event() == Event.USERS_COPIED);
  }

  /** Gives the source's users to a destination that demands no login yet. */
  public static void copyToOpenDestination(MigrationContext migration)
      throws IOException, InterruptedException {
    LOG.atInfo().log(
        "copying the source's users and roles, so that the destination demands a login");
    new UserCopy(
            migration.snapshots(), migration.destination(), migration.tracker(), Optional.empty())
        .run();
  }

  /** Copies the users if they have changed. Returns false if there was nothing to do. */
  public boolean copyIfChanged() throws IOException, InterruptedException {
    if (!isWanted()) {
      return false;
    }
    confirmed = migration.source().authState();
    OptionalLong copied = copiedAuthRevision();
    if (confirmed.filter(state -> isCopied(state, copied)).isPresent()) {
      return false;
    }
    // etcd 3.4 does not count changes, and earlier builds did not record the count.
    boolean uncounted = confirmed.isEmpty() || copied.isEmpty();
    List<String> differences = migration.comparison().users();
    if (uncounted
        && differences.isEmpty()
        && (migration.options().seed().isPresent() || copied.isPresent())) {
      return false;
    }
    if (destination instanceof DestinationReplay && !UserCopy.isPossible(migration.destination())) {
      requireCopyable(migration.destination(), differences);
      LOG.atWarn()
          .log("the source's passwords may have changed, and they cannot be copied to etcd 3.4");
      return false;
    }
    LOG.atInfo().log("copying the source's users and roles");
    destination.copyUsers(
        new UserCopy(
            migration.snapshots(), migration.destination(), migration.tracker(), ownLogin()));
    return true;
  }

  /**
   * Returns the user of a running destination's own login. Replacing its password would lock out
   * the migration, and whatever else was set up with it, such as probes.
   */
  private Optional<String> ownLogin() {
    return ownUser(migration.options())
        .filter(
            user ->
                migration.options().seed().isEmpty()
                    && RaftIndexes.issuesTokens(migration.destination()));
  }

  /** Returns the user of the destination's login, unless that login is also the source's. */
  public static Optional<String> ownUser(MigrationOptions options) {
    return options
        .destination()
        .credentials()
        .filter(
            login ->
                options.source().credentials().stream()
                    .noneMatch(
                        other ->
                            other.user().equals(login.user())
                                && other.password().equals(login.password())))
        .map(Credentials::user);
  }

  /** Turning authentication on does not raise the count. */
  private boolean isCopied(AuthState source, OptionalLong copied) {
    return copied.equals(OptionalLong.of(source.authRevision()))
        && (!source.enabled()
            || migration.destination().authState().stream().allMatch(AuthState::enabled));
  }

  /** Fails unless these differences in users and roles can be removed through the API. */
  public static void requireCopyable(EtcdConnection destination, List<String> differences) {
    if (!differences.isEmpty() && !UserCopy.isPossible(destination)) {
      throw new VerificationException(
              "users and roles do not match the source's: " + String.join(", ", differences),
              "etcd 3.4 does not accept password hashes: make the same change on the"
                  + " destination, then resume the migration")
          .remediedBy(MigrationRemedy.RUN);
    }
  }

  private OptionalLong copiedAuthRevision() {
    return Lists.reverse(migration.tracker().journal().entries()).stream()
        .filter(entry -> entry.event() == Event.SEEDED || entry.event() == Event.USERS_COPIED)
        .filter(entry -> entry.facts().containsKey("authRevision"))
        .mapToLong(entry -> Long.parseLong(entry.fact("authRevision")))
        .findFirst();
  }

  /**
   * Whether the source's users are still as at the last {@link #copyIfChanged}, as far as it tells.
   * May be called from any thread once that has returned.
   */
  public boolean areUnchanged() {
    return confirmed.isEmpty()
        || migration.options().settings().fence() == FenceKind.AUTH
        || confirmed.equals(migration.source().authState());
  }
}
