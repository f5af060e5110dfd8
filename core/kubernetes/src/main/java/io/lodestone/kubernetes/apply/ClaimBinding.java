package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.Optional;

/** Finds what keeps a restored claim from binding to its volume. */
final class ClaimBinding {
  private ClaimBinding() {}

  /**
   * Returns what a person must do; empty if nothing, or if the object is no claim.
   *
   * @param live the claim as the cluster has it; without a uid if it is yet to be created
   */
  static Optional<String> obstacle(
      ApiServerClient server, ObjectRef ref, JsonNode manifest, JsonNode live) {
    String name = manifest.at("/spec/volumeName").asText();
    if (!ref.type().qualifiedName().equals("persistentvolumeclaims") || name.isEmpty()) {
      return Optional.empty();
    }
    ApiResponse volume = server.get(new ApiPath("v1", "persistentvolumes", "", name).object());
    if (volume.isNotFound()) {
      return Optional.of(
          "it stays Pending, since its volume "
              + name
              + " is gone: restore the volume's data and pv/"
              + name);
    }
    JsonNode holder = volume.body().at("/spec/claimRef");
    if (!holder.hasNonNull("uid") || holder.get("uid").equals(live.at("/metadata/uid"))) {
      return Optional.empty();
    }
    String claim = holder.path("namespace").asText() + "/" + holder.path("name").asText();
    return Optional.of(
        claim.equals(ref.namespace() + "/" + ref.name())
            ? "it stays Pending until you free its volume: kubectl patch pv "
                + name
                + " -p '{\"spec\":{\"claimRef\":{\"uid\":null}}}'"
            : "it stays Pending, since its volume " + name + " now belongs to the claim " + claim);
  }
}
