package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.operator.access.ObjectValues.Entry;
import io.lodestone.operator.access.ObjectValues.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The variables that the kubelet gives a container in one pod of a StatefulSet. A value that only
 * the running pod has, such as its address, stays as {@code $(NAME)}. Immutable; holds secrets.
 */
@NullMarked
final class PodEnvironment {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*+)\\)");

  /** Linux starts no process with a longer variable. References can double a value each time. */
  private static final int MAX_VALUE_CHARS = 128 * 1024;

  private final Map<String, String> values = new HashMap<>();
  private final Map<String, Entry> origins = new HashMap<>();
  private final List<Source> unreadable = new ArrayList<>();
  private final ObjectValues objects;
  private final Optional<String> hostName;

  PodEnvironment(StatefulSet set, Container container, String pod, ObjectValues objects) {
    this.objects = objects;
    PodSpec spec = set.getSpec().getTemplate().getSpec();
    this.hostName =
        Optional.of(pod)
            .filter(any -> !isTrue(spec.getHostNetwork()) && !isTrue(spec.getSetHostnameAsFQDN()));
    container.getEnvFrom().forEach(this::addAll);
    Map<String, String> fields = fields(set, pod);
    container.getEnv().forEach(variable -> add(variable, fields));
  }

  private static Map<String, String> fields(StatefulSet set, String pod) {
    Map<String, String> fields = new HashMap<>();
    ObjectMeta own =
        Objects.requireNonNullElseGet(set.getSpec().getTemplate().getMetadata(), ObjectMeta::new);
    Map<String, String> labels = new HashMap<>(own.getLabels());
    labels.put("statefulset.kubernetes.io/pod-name", pod);
    labels.put("apps.kubernetes.io/pod-index", pod.substring(pod.lastIndexOf('-') + 1));
    labels.forEach((key, value) -> fields.put("metadata.labels['" + key + "']", value));
    own.getAnnotations()
        .forEach((key, value) -> fields.put("metadata.annotations['" + key + "']", value));
    fields.put("metadata.name", pod);
    fields.put("metadata.namespace", set.getMetadata().getNamespace());
    return fields;
  }

  private void addAll(EnvFromSource from) {
    boolean secret = from.getSecretRef() != null;
    Source source =
        secret
            ? Source.secret(from.getSecretRef().getName())
            : Source.configMap(from.getConfigMapRef().getName());
    Optional<Map<String, String>> found = objects.read(source);
    if (found.isEmpty()
        && !isTrue(
            secret ? from.getSecretRef().getOptional() : from.getConfigMapRef().getOptional())) {
      unreadable.add(source);
    }
    for (String key : found.orElse(Map.of()).keySet()) {
      addEntry(Objects.toString(from.getPrefix(), "") + key, new Entry(source, key), false);
    }
  }

  private void add(EnvVar variable, Map<String, String> fields) {
    String name = variable.getName();
    EnvVarSource from = variable.getValueFrom();
    if (from == null) {
      put(name, Optional.of(expand(Objects.toString(variable.getValue(), ""))));
    } else if (from.getSecretKeyRef() != null) {
      var ref = from.getSecretKeyRef();
      addEntry(
          name, new Entry(Source.secret(ref.getName()), ref.getKey()), isTrue(ref.getOptional()));
    } else if (from.getConfigMapKeyRef() != null) {
      var ref = from.getConfigMapKeyRef();
      addEntry(
          name,
          new Entry(Source.configMap(ref.getName()), ref.getKey()),
          isTrue(ref.getOptional()));
    } else {
      put(name, Optional.ofNullable(from.getFieldRef()).map(ref -> fields.get(ref.getFieldPath())));
    }
  }

  private void addEntry(String name, Entry entry, boolean optional) {
    Optional<String> value = entry.read(objects);
    if (value.isEmpty() && optional) {
      return;
    }
    if (value.isEmpty()) {
      unreadable.add(entry.source());
    }
    put(name, value);
    origins.put(name, entry);
  }

  private void put(String name, Optional<String> value) {
    values.put(name, value.orElse("$(" + name + ")"));
    origins.remove(name);
  }

  private static boolean isTrue(@Nullable Boolean flag) {
    return Boolean.TRUE.equals(flag);
  }

  /** Replaces {@code $(NAME)} and {@code $$} as the kubelet does. Other references stay. */
  String expand(String text) {
    StringBuilder result = new StringBuilder();
    Matcher found = REFERENCE.matcher(text);
    while (found.find()) {
      String value =
          found.group(1) == null ? "$" : values.getOrDefault(found.group(1), found.group());
      found.appendReplacement(result, Matcher.quoteReplacement(value));
      if (result.length() > MAX_VALUE_CHARS) {
        return text;
      }
    }
    return found.appendTail(result).toString();
  }

  /** Returns what the container's process sees, which includes the runtime's {@code HOSTNAME}. */
  Map<String, String> variables() {
    Map<String, String> all = new HashMap<>(values);
    hostName.ifPresent(name -> all.putIfAbsent("HOSTNAME", name));
    return all;
  }

  Optional<Entry> originOf(String variable) {
    return Optional.ofNullable(origins.get(variable));
  }

  /** Returns the objects that the pod needs, and whose values could not be read. */
  List<Source> unreadable() {
    return List.copyOf(unreadable);
  }
}
