package io.lodestone.restore.machine.kubeadm;

import com.google.protobuf.ByteString;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.YamlNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where a kubeadm control plane has its etcd, according to its manifests. Tells a move of etcd from
 * the loss of a manifest, so that a recovery does not bring a retired member back. Immutable.
 */
@NullMarked
public final class EtcdTopology {
  private static final String API_SERVER = StaticPod.manifestOf("kube-apiserver");
  private static final String MEMBER = StaticPod.manifestOf("etcd");
  private static final String RETIRED = "/etc/kubernetes/lodestone-retired";
  private static final Pattern STACKED =
      Pattern.compile("(https?://)?(127\\.0\\.0\\.1|localhost|\\[::1]):2379/?");

  private final List<String> servers;
  private final Optional<String> memberManifest;

  private EtcdTopology(Optional<String> apiServerManifest, Optional<String> memberManifest) {
    this.servers = flag(apiServerManifest, "etcd-servers");
    this.memberManifest = memberManifest;
  }

  public static EtcdTopology in(List<KeptFile> files) {
    return new EtcdTopology(text(files, API_SERVER), text(files, MEMBER));
  }

  /** Leaves out the kept manifests that would take back a move that the machine has made. */
  public static List<KeptFile> withoutOutdated(List<KeptFile> kept, Machine machine)
      throws IOException {
    EtcdTopology present = new EtcdTopology(text(machine, API_SERVER), text(machine, MEMBER));
    return present.hasMovedSince(in(kept))
        ? withoutRetired(kept).stream()
            .filter(file -> !file.path().equals(API_SERVER) && !file.path().equals(MEMBER))
            .toList()
        : kept;
  }

  /** Leaves out the files that a migration has taken out of use. */
  public static List<KeptFile> withoutRetired(List<KeptFile> files) {
    return files.stream().filter(file -> !Path.of(file.path()).startsWith(RETIRED)).toList();
  }

  /** Whether an API server with these endpoints does without a member on its own machine. */
  static boolean areExternal(List<String> endpoints) {
    return !endpoints.isEmpty() && endpoints.stream().noneMatch(STACKED.asMatchPredicate());
  }

  public boolean hasApiServer() {
    return !servers.isEmpty();
  }

  /** Whether the machine has an API server, and neither has nor needs a member. */
  public boolean isExternal() {
    return memberManifest.isEmpty() && areExternal(servers);
  }

  /** Whether etcd has left this machine, come back to it, or gone to other external machines. */
  public boolean hasMovedSince(EtcdTopology earlier) {
    if (!hasApiServer() || !earlier.hasApiServer()) {
      return false;
    }
    if (!isExternal()) {
      return usesMemberOf(this) && !earlier.usesMemberOf(this) && areExternal(earlier.servers);
    }
    return earlier.memberManifest.isPresent()
        ? !usesMemberOf(earlier)
        : Collections.disjoint(servers, earlier.servers);
  }

  private boolean usesMemberOf(EtcdTopology other) {
    return other.memberManifest.isPresent()
        && (!areExternal(servers)
            || !Collections.disjoint(servers, flag(other.memberManifest, "advertise-client-urls")));
  }

  private static List<String> flag(Optional<String> manifest, String name) {
    List<String> words =
        manifest.stream()
            .map(text -> YamlNode.parse(StaticPod.MANIFESTS, text))
            .flatMap(pod -> pod.get("spec").get("containers").items().stream())
            .flatMap(container -> Stream.of("command", "args").map(container::get))
            .flatMap(list -> list.items().stream())
            .map(YamlNode::text)
            .toList();
    return EtcdSettings.flags(words).list(name);
  }

  private static Optional<String> text(List<KeptFile> files, String path) {
    return files.stream()
        .filter(file -> file.path().equals(path))
        .findFirst()
        .flatMap(KeptFile::content)
        .map(ByteString::toStringUtf8);
  }

  private static Optional<String> text(Machine machine, String path) throws IOException {
    Path place = StaticPod.currentPlace(machine, path);
    return Files.isRegularFile(place)
        ? Optional.of(new String(Files.readAllBytes(place), StandardCharsets.UTF_8))
        : Optional.empty();
  }
}
