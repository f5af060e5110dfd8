package io.lodestone.operator.control;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.lodestone.operator.access.References;
import io.lodestone.operator.crd.Assessment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Secrets that the template of Jobs and replicas names. The kubelet looks for them in the pod's
 * namespace, which is that of the resource, and not the operator's. Immutable.
 */
public final class TemplateSecrets {
  private final List<Use> uses;

  /**
   * @param key empty if the Secret is used as a whole
   * @param user what in the template needs it
   */
  private record Use(String secret, Optional<String> key, String user) {
    Optional<String> problem(References namespace) {
      Optional<Secret> found = namespace.find(Secret.class, secret);
      if (found.isEmpty()) {
        return Optional.of("there is no Secret " + secret + " for " + user);
      }
      return key.filter(name -> !found.get().getData().containsKey(name))
          .map(name -> "the Secret " + secret + " has no " + name + " for " + user);
    }
  }

  TemplateSecrets(PodSpec pod) {
    uses =
        Stream.concat(
                pod.getImagePullSecrets().stream()
                    .map(pull -> new Use(pull.getName(), Optional.empty(), "imagePullSecrets")),
                Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                    .flatMap(TemplateSecrets::ofEnvironment))
            .distinct()
            .toList();
  }

  private static Stream<Use> ofEnvironment(Container container) {
    Stream<Use> single =
        container.getEnv().stream()
            .flatMap(variable -> Stream.ofNullable(variable.getValueFrom()))
            .flatMap(source -> Stream.ofNullable(source.getSecretKeyRef()))
            .filter(ref -> !Boolean.TRUE.equals(ref.getOptional()))
            .map(ref -> new Use(ref.getName(), Optional.of(ref.getKey()), "env"));
    Stream<Use> whole =
        container.getEnvFrom().stream()
            .flatMap(source -> Stream.ofNullable(source.getSecretRef()))
            .filter(ref -> !Boolean.TRUE.equals(ref.getOptional()))
            .map(ref -> new Use(ref.getName(), Optional.empty(), "envFrom"));
    return Stream.concat(single, whole);
  }

  /** Says whether a namespace has all of them. */
  public Assessment checkIn(References namespace) {
    List<String> problems = uses.stream().flatMap(use -> use.problem(namespace).stream()).toList();
    return problems.isEmpty()
        ? Assessment.yes(
            "JobSecretsFound", "this namespace has every Secret that the Job template needs")
        : Assessment.no(
            "JobSecretMissing",
            "a restore Job might not start in this namespace: "
                + String.join(", and ", problems)
                + "; copy what is missing from the operator's namespace");
  }
}
