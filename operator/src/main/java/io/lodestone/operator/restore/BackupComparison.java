package io.lodestone.operator.restore;

import io.lodestone.api.Harm;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreListener;
import io.lodestone.restore.users.RecordedUsers;
import io.lodestone.restore.users.UserChanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a backup's members and users mean for a restore into volumes. Immutable.
 *
 * @param lockout why nobody could log in afterwards
 * @param login what becomes of the login otherwise
 */
@NullMarked
public record BackupComparison(
    List<MemberList.Entry> members,
    Optional<Assessment> lockout,
    Assessment login,
    List<Harm> harms) {

  /** Reads the beginning of the point's base. */
  static BackupComparison read(
      RepositorySettings repository, RestorePoint point, LoginCheck logins, boolean resetsRoot)
      throws IOException, InterruptedException {
    return read(open(repository, point.lineage()).at(point.revision()), logins, resetsRoot);
  }

  private static BackupComparison read(Restore restore, LoginCheck logins, boolean resetsRoot)
      throws IOException, InterruptedException {
    List<Harm> harms = new ArrayList<>();
    RestoreListener listener =
        new RestoreListener() {
          @Override
          public void usersCompared(UserChanges changes) {
            RestoreListener.super.usersCompared(changes);
            changes.lostAuthentication().ifPresent(harms::add);
          }
        };
    RecordedUsers users = restore.reportingTo(listener).recordedUsers();
    return new BackupComparison(
        restore.recordedMembers().members(),
        logins.refusal(users, resetsRoot),
        logins.outcome(users, resetsRoot),
        List.copyOf(harms));
  }

  /** Reads the beginning of a lineage's newest base. */
  static BackupComparison readNewest(
      RepositorySettings repository, String lineage, LoginCheck logins)
      throws IOException, InterruptedException {
    return read(open(repository, lineage), logins, false);
  }

  private static Restore open(RepositorySettings repository, String lineage) {
    return Restore.from(RestorePoints.source(repository).withLineage(lineage).withoutRecording());
  }
}
