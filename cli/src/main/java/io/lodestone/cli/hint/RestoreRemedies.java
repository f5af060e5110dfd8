package io.lodestone.cli.hint;

import io.lodestone.etcdfile.member.DatabaseAloneRemedy;
import io.lodestone.etcdfile.member.MemberRemedy;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.revisions.StreamRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies of a restore. {@link Hints} adds them to a hint. */
@NullMarked
final class RestoreRemedies {
  private RestoreRemedies() {}

  static String text(RestoreRemedy remedy) {
    return switch (remedy) {
      case READ_MEMBER_DIRECTORY -> "a member's data directory goes with --from-member-dir";
      case WRITE_ALL_MEMBERS -> "leave --name out to write all";
      case SKIP_LEASED_KEYS -> "leave out --with-leases";
      case CHOOSE_POINT -> "name the point with --to-revision or --to-time";
      case NAME_AGE_IDENTITY -> "name it with --age-identity or LODESTONE_AGE_IDENTITY";
      case CHOOSE_UNPACK_DIRECTORY -> "name the directory with --unpack-dir";
      case IMPORT_SNAPSHOTS -> "'lodestone backup import SNAPSHOT --repository URI' does that";
      case NAME_ETCD_VERSION -> "name it with --etcd-version";
      case NAME_MEMBERS -> "give --initial-cluster m1=http://10.0.0.1:2380,m2=...";
    };
  }

  static String text(StreamRemedy remedy) {
    return switch (remedy) {
      case USE_SELECTED_KEYS -> "use 'restore keys', or 'backup get', 'history', 'diff', 'export'";
    };
  }

  static String text(MemberRemedy remedy) {
    return switch (remedy) {
      case NAME_WAL_DIRECTORY -> "name the log's directory with --from-wal-dir DIR";
    };
  }

  static String text(DatabaseAloneRemedy remedy) {
    return "read the database alone with --skip-hash-check --from-snapshot-file "
        + remedy.database();
  }
}
