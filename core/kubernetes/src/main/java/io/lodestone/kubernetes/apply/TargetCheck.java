package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ObjectSelection.ObjectPattern;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a backup's objects out of a cluster that merely is kubectl's current context. The uid of
 * the namespace {@code kube-system} identifies a cluster. Stateless.
 */
@NullMarked
final class TargetCheck {
  private static final ObjectRef SYSTEM = new ObjectRef(BuiltInTypes.NAMESPACES, "", "kube-system");
  private static final String SYSTEM_PATH = "/api/v1/namespaces/" + SYSTEM.name();

  private TargetCheck() {}

  /**
   * Fails unless the context was named, or the server is known to be the backup's cluster. Returns
   * the server's uid, if it can be read.
   */
  static Optional<String> require(ApiServerClient server, ClusterObjects backup)
      throws IOException {
    Kubeconfig kubeconfig = server.kubeconfig();
    ApiResponse live = server.get(SYSTEM_PATH);
    Optional<String> doubt = kubeconfig.isContextNamed() ? Optional.empty() : doubt(live, backup);
    if (doubt.isPresent()) {
      throw new LodestoneException(
              "the current context "
                  + kubeconfig.context()
                  + " at "
                  + kubeconfig.server()
                  + " "
                  + doubt.get(),
              "name the context of the cluster that is to get the objects")
          .remediedBy(ObjectRemedy.NAME_CONTEXT);
    }
    return uidIn(live);
  }

  static Optional<String> uidOf(ApiServerClient server) {
    return uidIn(server.get(SYSTEM_PATH));
  }

  private static Optional<String> uidIn(ApiResponse live) {
    return live.isSuccess() ? Optional.of(uid(live.body())) : Optional.empty();
  }

  private static Optional<String> doubt(ApiResponse live, ClusterObjects backup)
      throws IOException {
    String stored = storedUid(backup);
    if (stored.isEmpty()) {
      return Optional.of("may not be the backup's cluster: the backup has no readable kube-system");
    }
    if (!live.isSuccess()) {
      return Optional.of("may not be the backup's cluster: " + live.message());
    }
    return uid(live.body()).equals(stored)
        ? Optional.empty()
        : Optional.of("is not the backup's cluster: its kube-system has another uid");
  }

  private static String storedUid(ClusterObjects backup) throws IOException {
    List<String> found = new ArrayList<>();
    List<ObjectRef> missing =
        backup.list(
            new ObjectSelection(List.of(ObjectPattern.of(SYSTEM)), LabelSelector.EVERYTHING),
            object -> found.add(uid(object.json())));
    return missing.isEmpty() ? found.get(0) : "";
  }

  private static String uid(JsonNode object) {
    return object.path("metadata").path("uid").asText();
  }
}
