package io.lodestone.restore.users;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.keys.KeyServiceUnavailableException;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the users of a point and the present ones from a repository. That takes the beginning of
 * two bases. Damage must not stop a restore, since it may be the reason to go back. A failure that
 * may pass does stop it, or one member would get other passwords than the next. Immutable.
 */
public final class UserHistory {
  private final Repository repository;
  private final Lineage lineage;
  private final long revision;
  private final long leftOutRevisions;

  /**
   * @param leftOutRevisions how many revisions the lineage has after that of the point
   */
  public UserHistory(Repository repository, Lineage lineage, long revision, long leftOutRevisions) {
    this.repository = repository;
    this.lineage = lineage;
    this.revision = revision;
    this.leftOutRevisions = leftOutRevisions;
  }

  /** Returns the passwords with a plan's digest. Fails if they are no longer the present ones. */
  public Passwords keptAsPlanned(Optional<String> digest) throws IOException, InterruptedException {
    if (digest.isEmpty()) {
      return Passwords.NONE;
    }
    Passwords kept = compare(false, shownInPlan -> {}, shownInPlan -> {});
    if (!kept.digest().equals(digest)) {
      throw new LodestoneException(
          "the password of a user with the root role has changed since the plan was made",
          "run the command again for a new plan. If other machines have begun this one,"
              + " undo it there first, or let this member rejoin them");
    }
    return kept;
  }

  /**
   * Reports what a restore does to the users, and returns the passwords that stay.
   *
   * @param evenIfNewest whether to report on the newest point, at which no user changes
   */
  public Passwords compare(
      boolean evenIfNewest, Consumer<UserChanges> report, Consumer<String> warnings)
      throws IOException, InterruptedException {
    Lineage inUse = inUse();
    boolean isNewest = leftOutRevisions == 0 && inUse.equals(lineage);
    if (isNewest && !evenIfNewest) {
      return Passwords.NONE;
    }
    RecordedUsers then;
    try {
      then = read(new RepositorySource(repository, lineage).at(revision));
    } catch (LodestoneException e) {
      requireLasting(e);
      return Passwords.NONE; // A restore fails there too, and says why. A plan needs no contents.
    }
    Optional<UserChanges> changes =
        (isNewest ? Optional.of(then) : presentUsers(inUse, then, warnings))
            .map(now -> new UserChanges(then, now));
    changes.ifPresent(report);
    return changes.map(UserChanges::keptPasswords).orElse(Passwords.NONE);
  }

  /** Returns the lineage that has replaced the point's, if that is beyond doubt. */
  private Lineage inUse() throws IOException {
    Repository quiet = repository.warningTo(repeated -> {});
    try {
      List<Lineage> heads =
          quiet.lineages().size() > 1 ? new Successions(quiet).inUse(lineage) : List.of();
      return heads.size() == 1 ? heads.get(0) : lineage;
    } catch (LodestoneException e) {
      requireLasting(e);
      return lineage; // The restore warns that it cannot tell whether there are later lineages.
    }
  }

  private Optional<RecordedUsers> presentUsers(
      Lineage inUse, RecordedUsers then, Consumer<String> warnings)
      throws IOException, InterruptedException {
    try {
      return Optional.of(read(new RepositorySource(repository, inUse)));
    } catch (LodestoneException e) {
      requireLasting(e);
      if (!then.users().isEmpty()) {
        warnings.accept(
            "all users and passwords go back to the point, since the newest cannot be read: "
                + FailureText.of(e));
      }
      return Optional.empty();
    }
  }

  private static RecordedUsers read(RepositorySource source)
      throws IOException, InterruptedException {
    try (RevisionStream base = source.openSideState()) {
      return RecordedUsers.read(base);
    }
  }

  private static void requireLasting(LodestoneException failure) {
    if (failure instanceof UnreachableStoreException
        || failure instanceof RefusedStoreException
        || failure instanceof KeyServiceUnavailableException
        || Thread.currentThread().isInterrupted()) {
      throw failure;
    }
  }
}
