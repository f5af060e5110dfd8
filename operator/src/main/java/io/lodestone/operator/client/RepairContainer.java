package io.lodestone.operator.client;

import com.google.common.collect.Comparators;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.operator.access.EtcdContainer;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the init container that runs {@code recover --if-needed} with the user, volumes and
 * settings of etcd's container. Its own Secrets are optional, so that sound data start without
 * them.
 */
record RepairContainer(
    StatefulSet set,
    EtcdContainer etcd,
    RepositorySpec repository,
    boolean privateAuthority,
    Optional<String> clientCertificateSecret,
    Optional<String> loginSecret) {
  static final String NAME = "repair";
  private static final String SCRATCH = "repair-tmp";
  private static final Quantity LEAST_MEMORY = new Quantity("256Mi");

  /** Returns the part of a pod's spec that adds the container. */
  PodSpec podSpec(String image) {
    ContainerBuilder container =
        new ContainerBuilder()
            .withName(NAME)
            .withImage(image)
            .withArgs(arguments())
            .withEnv(variables())
            .withEnvFrom(etcd.container().getEnvFrom())
            .withSecurityContext(securityContext())
            .withResources(resources())
            .withVolumeMounts(
                etcd.container().getVolumeMounts().stream()
                    .filter(mount -> !Path.of(mount.getMountPath()).equals(Path.of("/tmp")))
                    .toList())
            .addNewVolumeMount()
            .withName(SCRATCH)
            .withMountPath("/tmp")
            .endVolumeMount();
    repository
        .credentialsSecret()
        .ifPresent(secret -> container.addNewEnvFrom().withNewSecretRef(secret, true).endEnvFrom());
    PodSpecBuilder pod =
        new PodSpecBuilder()
            .addNewVolume()
            .withName(SCRATCH)
            .withNewEmptyDir()
            .endEmptyDir()
            .endVolume();
    repository.keysetSecret().ifPresent(secret -> mount("keyset", secret, container, pod));
    repository
        .credentialsSecret()
        .filter(any -> privateAuthority)
        .ifPresent(secret -> mount("bucket", secret, container, pod));
    clientCertificateSecret.ifPresent(secret -> mount("client", secret, container, pod));
    return pod.withInitContainers(container.build()).build();
  }

  private static void mount(
      String folder, String secret, ContainerBuilder container, PodSpecBuilder pod) {
    String volume = NAME + "-" + folder;
    pod.addNewVolume()
        .withName(volume)
        .withNewSecret()
        .withSecretName(secret)
        .withOptional(true)
        .endSecret()
        .endVolume();
    container
        .addNewVolumeMount()
        .withName(volume)
        .withMountPath(SecretEntry.MOUNTED.resolve(folder).toString())
        .withReadOnly(true)
        .endVolumeMount();
  }

  private List<String> arguments() {
    String address = repository.address().replace("$", "$$"); // the kubelet expands $(NAME)
    String authority =
        (address.contains("?") ? "&" : "?") + "cacert=" + SecretEntry.MOUNTED + "/bucket/ca.crt";
    List<String> words =
        new ArrayList<>(
            List.of(
                "recover",
                "--if-needed",
                "--installation=container",
                "--repository=" + address + (privateAuthority ? authority : "")));
    if (repository.keysetSecret().isPresent()) {
      words.add("--keyset=" + SecretEntry.MOUNTED + "/keyset/" + RepositorySecrets.KEYSET);
    }
    if (clientCertificateSecret.isPresent()) {
      words.add("--cert=" + SecretEntry.MOUNTED + "/client/tls.crt");
      words.add("--key=" + SecretEntry.MOUNTED + "/client/tls.key");
    }
    if (loginSecret.isPresent()) {
      words.add("--user=$(LODESTONE_USER)");
    }
    return words;
  }

  /** A server-side apply refuses a name that occurs twice. As in a pod, the last value wins. */
  private List<EnvVar> variables() {
    Map<String, EnvVar> byName = new LinkedHashMap<>();
    etcd.settingsAsVariables().forEach(variable -> byName.put(variable.getName(), variable));
    byName.put("AWS_EC2_METADATA_DISABLED", new EnvVar("AWS_EC2_METADATA_DISABLED", "true", null));
    List<EnvVar> variables = new ArrayList<>(byName.values());
    loginSecret.ifPresent(
        secret -> {
          variables.add(fromSecret("LODESTONE_USER", secret, "username"));
          variables.add(fromSecret("LODESTONE_PASSWORD", secret, "password"));
        });
    return variables;
  }

  private static EnvVar fromSecret(String name, String secret, String key) {
    return new EnvVarBuilder()
        .withName(name)
        .withNewValueFrom()
        .withNewSecretKeyRef(key, secret, true)
        .endValueFrom()
        .build();
  }

  /** Without a known user it runs as root, as etcd's own image does. */
  private SecurityContext securityContext() {
    SecurityContextBuilder context =
        new SecurityContextBuilder(etcd.container().getSecurityContext());
    boolean nonRoot =
        Optional.ofNullable(context.getRunAsNonRoot())
            .or(
                () ->
                    Optional.ofNullable(set.getSpec().getTemplate().getSpec().getSecurityContext())
                        .map(PodSecurityContext::getRunAsNonRoot))
            .orElse(false);
    if (nonRoot && etcd.user().isEmpty()) {
      throw new InvalidConfigException(
          "a repair must run as etcd's user, but the pods set no runAsUser",
          "give them the runAsUser of their image");
    }
    return context.withRunAsUser(etcd.user().orElse(0L)).build();
  }

  /**
   * With etcd's resources, the pod fits where it did before. Only a limit that is too low for Java
   * is raised.
   */
  private ResourceRequirements resources() {
    ResourceRequirements resources =
        new ResourceRequirementsBuilder(etcd.container().getResources()).build();
    resources
        .getLimits()
        .computeIfPresent("memory", (name, limit) -> Comparators.max(limit, LEAST_MEMORY));
    return resources;
  }
}
