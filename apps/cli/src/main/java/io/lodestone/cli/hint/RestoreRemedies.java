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
      case READ_MEMBER_DIRECTORY -> "--from-member-dir";
      case WRITE_ALL_MEMBERS -> "omit --name to write all of them";
      case RESTORE_LEASED_KEYS -> "--with-leases";
      case OVERWRITE_KEYS -> "--overwrite";
      case SKIP_LEASED_KEYS -> "omit --with-leases";
      case CHOOSE_POINT -> "choose it with --at";
      case NAME_AGE_IDENTITY -> "--age-identity or LODESTONE_AGE_IDENTITY";
      case CHOOSE_UNPACK_DIRECTORY -> "--unpack-dir";
      case IMPORT_SNAPSHOTS -> "lodestone backup import SNAPSHOT --repository URI";
      case NAME_ENDPOINTS -> "--endpoints";
      case NAME_CLUSTER -> "--cluster";
      case NAME_ETCD_VERSION -> "--etcd-version";
      case NAME_MEMBERS -> "--initial-cluster m1=http://10.0.0.1:2380,m2=...";
    };
  }

  static String text(StreamRemedy remedy) {
    return switch (remedy) {
      case USE_SELECTED_KEYS -> "lodestone restore keys";
    };
  }

  static String text(MemberRemedy remedy) {
    return switch (remedy) {
      case NAME_WAL_DIRECTORY -> "--from-wal-dir DIR";
    };
  }

  static String text(DatabaseAloneRemedy remedy) {
    return "--skip-hash-check --from-snapshot-file " + remedy.database();
  }
}
