package io.lodestone.operator.access;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** Reads the ConfigMaps and Secrets that a pod refers to. */
@NullMarked
@FunctionalInterface
interface ObjectValues {
  /** Returns empty if the object is missing, or may not be read. */
  Optional<Map<String, String>> read(Source source);

  /** Names a Secret or a ConfigMap. */
  record Source(boolean isSecret, String name) {
    static Source secret(String name) {
      return new Source(true, name);
    }

    static Source configMap(String name) {
      return new Source(false, name);
    }

    @Override
    public String toString() {
      return (isSecret ? "the Secret " : "the ConfigMap ") + name;
    }
  }

  /** Names one of its values. */
  record Entry(Source source, String key) {
    Optional<String> read(ObjectValues objects) {
      return objects.read(source).map(values -> values.get(key));
    }

    Optional<SecretEntry> inSecret() {
      return Optional.of(new SecretEntry(source.name(), key)).filter(any -> source.isSecret());
    }
  }

  /** Asks the API server at most once for each object. */
  static ObjectValues in(KubernetesClient client, String namespace) {
    Map<Source, Optional<Map<String, String>>> known = new ConcurrentHashMap<>();
    return source -> known.computeIfAbsent(source, any -> fetch(client, namespace, source));
  }

  private static Optional<Map<String, String>> fetch(
      KubernetesClient client, String namespace, Source source) {
    String name = source.name();
    try {
      return source.isSecret()
          ? Optional.ofNullable(client.secrets().inNamespace(namespace).withName(name).get())
              .map(secret -> Maps.transformValues(secret.getData(), ObjectValues::decode))
          : Optional.ofNullable(client.configMaps().inNamespace(namespace).withName(name).get())
              .map(ConfigMap::getData);
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      // Backups must go on under an older Role. A restore names what it could not read.
      return Optional.empty();
    }
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }
}
