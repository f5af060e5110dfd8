package io.lodestone.kubernetes.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.kubernetes.conversion.ApiDiscovery;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds out from a backup what its API server served. The server stores an APIService for each
 * version of each group. It does not store its own release, but most releases have added or removed
 * such a version. Confined to one thread.
 *
 * <p>Looks only into the base, since a search of the log for a missing key reads all of it. So an
 * upgrade of Kubernetes shows from the next base on. The log is searched only if the base is older
 * than the cluster. A backup without APIServices counts as one of the newest release.
 */
final class StoredDiscovery implements ApiDiscovery {
  private static final String FLOW_CONTROL = "flowcontrol.apiserver.k8s.io";

  private final KeyLayout layout;
  private final Predicate<ByteString> base;
  private final Predicate<ByteString> log;
  private final Map<String, Boolean> inBase = new HashMap<>();
  private final Map<String, Boolean> inLog = new HashMap<>();

  StoredDiscovery(BackupState state, KeyLayout layout) {
    this(
        layout,
        key -> exists(state, key, state::getFromBase),
        key -> exists(state, key, state::get));
  }

  /** Asks a running cluster instead, which has no log to search. */
  StoredDiscovery(KeyLayout layout, Predicate<ByteString> exists) {
    this(layout, exists, key -> false);
  }

  private StoredDiscovery(KeyLayout layout, Predicate<ByteString> base, Predicate<ByteString> log) {
    this.layout = layout;
    this.base = base;
    this.log = log;
  }

  /** Whether an API server has used this etcd. */
  boolean hasApiServer() {
    return serves("", "v1");
  }

  @Override
  public boolean serves(String group, String version) {
    String name = version + "." + group;
    return isInBase(name)
        || (!isInBase("v1.") && inLog.computeIfAbsent(name, missing -> log.test(key(name))));
  }

  /** A release that left no trace counts as the one before it. */
  @Override
  public boolean isAtLeast(int minor) {
    return hasTraceOf(minor) || !hasApiServer();
  }

  private boolean hasTraceOf(int minor) {
    return switch (Math.max(minor, 17)) {
      case 17 -> true;
      case 18, 19 -> serves("events.k8s.io", "v1");
      case 20 -> serves("node.k8s.io", "v1");
      case 21 -> serves("policy", "v1");
      case 22 -> !serves("apiextensions.k8s.io", "v1beta1");
      case 23 -> serves("autoscaling", "v2");
      case 24, 25 -> !serves("policy", "v1beta1");
      case 26 -> !serves("autoscaling", "v2beta2");
      case 27, 28, 29 -> serves(FLOW_CONTROL, "v1");
      case 30, 31, 32 -> serves(FLOW_CONTROL, "v1") && !serves(FLOW_CONTROL, "v1beta3");
      case 33, 34 -> serves("resource.k8s.io", "v1");
      default -> false;
    };
  }

  private boolean isInBase(String name) {
    return inBase.computeIfAbsent(name, missing -> base.test(key(name)));
  }

  private interface RowLookup {
    Optional<RevisionRecord> get(ByteString key) throws IOException;
  }

  private ByteString key(String name) {
    return layout.key("apiregistration.k8s.io/apiservices/" + name);
  }

  private static boolean exists(BackupState state, ByteString key, RowLookup lookup) {
    try {
      return state.covers(KeyRange.single(key)) && lookup.get(key).isPresent();
    } catch (IOException e) {
      throw new LodestoneException(
              "cannot read " + KeyText.of(key) + " from the backup", "verify the repository", e)
          .remediedBy(RepositoryRemedy.VERIFY);
    }
  }
}
