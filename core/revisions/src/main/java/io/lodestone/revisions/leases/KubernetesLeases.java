package io.lodestone.revisions.leases;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.revisions.spill.EntryCursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the keys that Kubernetes leases only so that they expire: events, and the addresses of
 * its API servers, which take a new lease with each renewal. Nobody holds them. Immutable.
 *
 * @param prefixes the values of {@code --etcd-prefix} that are known
 */
@NullMarked
record KubernetesLeases(Set<String> prefixes) {
  private static final Pattern API_SERVER =
      Pattern.compile("(.*)/(?:masterleases/[0-9a-fA-F.:]+|peerserverleases/[^/]+)");

  /** Events may have an etcd of their own, where only their usual names show what they are. */
  private static final Pattern EVENT = Pattern.compile(".*/events/[a-z0-9-]+/[^/]+\\.[0-9a-f]{16}");

  static final KubernetesLeases USUAL = new KubernetesLeases(Set.of("/registry"));

  /** Returns the leases that have such a key. Kubernetes shares a lease among many events. */
  static Set<LeaseId> leasesIn(LeasedKeys keys) throws IOException {
    KubernetesLeases kubernetes = among(keys);
    Set<LeaseId> leases = new HashSet<>();
    for (EntryCursor entries = keys.entries(); entries.next(); ) {
      if (kubernetes.includes(entries.key())) {
        leases.add(LeasedKeys.leaseOf(entries));
      }
    }
    return leases;
  }

  /** Takes the prefixes from the API servers' own keys. */
  private static KubernetesLeases among(LeasedKeys keys) throws IOException {
    Set<String> prefixes = new HashSet<>(USUAL.prefixes);
    for (EntryCursor entries = keys.entries(); entries.next(); ) {
      Matcher server = API_SERVER.matcher(text(entries.key()));
      if (server.matches()) {
        prefixes.add(server.group(1));
      }
    }
    return new KubernetesLeases(Set.copyOf(prefixes));
  }

  boolean includes(ByteString key) {
    String text = text(key);
    return prefixes.stream().anyMatch(prefix -> text.startsWith(prefix + "/events/"))
        || API_SERVER.matcher(text).matches()
        || EVENT.matcher(text).matches();
  }

  private static String text(ByteString key) {
    return key.toString(StandardCharsets.ISO_8859_1);
  }
}
