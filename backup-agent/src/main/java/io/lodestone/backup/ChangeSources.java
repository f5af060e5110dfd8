package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.client.follow.KineSource;
import io.lodestone.client.follow.PrefixSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.revisions.RevisionSource;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Chooses how the changes of a cluster are followed. Stateless. */
@NullMarked
final class ChangeSources {
  private ChangeSources() {}

  /**
   * @param onAuthChange empty if a change of users or roles should bring a base in the stream
   */
  static RevisionSource of(
      EtcdConnection cluster,
      Optional<ByteString> prefix,
      FollowOptions follow,
      Clock clock,
      Optional<Runnable> onAuthChange) {
    if (prefix.isPresent()) {
      return new PrefixSource(cluster, prefix.get(), follow, clock);
    }
    if (cluster.isKine()) {
      return KineSource.following(cluster, follow, clock);
    }
    EtcdClusterSource changes =
        new EtcdClusterSource(cluster, SnapshotFileSource::new, follow, clock);
    return onAuthChange.map(changes::reportingAuthChangesTo).orElse(changes);
  }
}
