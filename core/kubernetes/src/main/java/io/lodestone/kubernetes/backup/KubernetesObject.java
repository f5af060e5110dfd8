package io.lodestone.kubernetes.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.List;
import java.util.Optional;

/**
 * One version of an object in a backup.
 *
 * @param revision the revision of its last change, which is its resourceVersion
 */
public record KubernetesObject(ObjectRef ref, ByteString key, long revision, DecodedValue value) {
  /** The object; only its type and metadata if the value is unreadable. */
  public ObjectNode json() {
    return value.object();
  }

  public String uid() {
    return json().at("/metadata/uid").asText();
  }

  /** Whether Kubernetes had begun to delete this version. */
  public boolean isTerminating() {
    return json().path("metadata").hasNonNull("deletionTimestamp");
  }

  public List<OwnerReference> owners() {
    return json().at("/metadata/ownerReferences").valueStream().map(OwnerReference::new).toList();
  }

  /** The owner that manages this object. */
  public Optional<OwnerReference> controller() {
    return owners().stream().filter(OwnerReference::isController).findFirst();
  }
}
