package io.lodestone.operator.access;

import com.google.common.base.Ascii;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.operator.access.ObjectValues.Entry;
import io.lodestone.operator.access.ObjectValues.Source;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads how a StatefulSet's pods start etcd. It reads their template, since the next pods are made
 * of that, and none may exist now. Thread-safe.
 */
@NullMarked
public final class EtcdContainer {
  private static final Pattern STOCK_IMAGE =
      Pattern.compile("(.*/)?(coreos|etcd-development|registry\\.k8s\\.io)/etcd([:@].*)?");

  /** What Kamaji's chart appends to the StatefulSet's name, without and with cert-manager. */
  private static final List<String> ROOT_CERTIFICATES =
      List.of("-root-client-certs", "-client-certs");

  private final StatefulSet set;
  private final Container container;
  private final ObjectValues objects;
  private final Optional<Long> runningUser;

  private EtcdContainer(
      StatefulSet set, Container container, ObjectValues objects, Optional<Long> runningUser) {
    this.set = set;
    this.container = container;
    this.objects = objects;
    this.runningUser = runningUser;
  }

  /** Finds etcd among the containers. Reads the ConfigMaps and Secrets that they name. */
  public static EtcdContainer of(KubernetesClient client, StatefulSet set) {
    return of(set, ObjectValues.in(client, set.getMetadata().getNamespace()));
  }

  static EtcdContainer of(StatefulSet set, ObjectValues objects) {
    return Collections.max(
        set.getSpec().getTemplate().getSpec().getContainers().stream()
            .map(container -> new EtcdContainer(set, container, objects, Optional.empty()))
            .toList(),
        Comparator.comparing(EtcdContainer::mountsClaim)
            .thenComparing(one -> one.hasFlag("listen-client-urls"))
            .thenComparing(one -> "etcd".equals(one.container.getName()))
            .thenComparing(one -> one.hasFlag("data-dir")));
  }

  /** Opens no configuration file, since that of a sidecar may have any format. */
  private boolean hasFlag(String flag) {
    EtcdLaunch launch = InlineScript.flatten(launch(anyPod()));
    return EtcdSettings.of(launch.command(), launch.variables()).get(flag).isPresent();
  }

  private boolean mountsClaim() {
    return set.getSpec().getVolumeClaimTemplates().stream()
        .map(claim -> claim.getMetadata().getName())
        .anyMatch(
            name ->
                container.getVolumeMounts().stream().anyMatch(one -> one.getName().equals(name)));
  }

  public Container container() {
    return container;
  }

  /** Describes the member in a pod. Values that only the running pod knows contain a {@code $}. */
  public MemberDescription describe(String pod) {
    EtcdLaunch launch = launch(pod);
    EtcdLaunch flat = launch.runsEtcd() ? launch : InlineScript.flatten(launch);
    // If the pod writes its configuration file itself, only a stated data directory is believed.
    String dataDir = EtcdSettings.of(flat.command(), flat.variables()).get("data-dir").orElse("");
    String assumed = "data-dir: '" + dataDir.replace("'", "''") + "'";
    return MemberDescription.ofContainer(
        flat, path -> files().read(path).or(() -> Optional.of(assumed)));
  }

  /** Returns a flag's value in a pod; empty if it is not set, or not known. */
  public Optional<String> setting(String pod, String flag) {
    return describe(pod).settings().get(flag).filter(EtcdContainer::isKnown);
  }

  static boolean isKnown(String value) {
    return !value.contains("$");
  }

  /** Returns the settings of some pod, for what all have in common. */
  EtcdSettings settings() {
    return describe(anyPod()).settings();
  }

  private String anyPod() {
    return set.getMetadata().getName() + "-0";
  }

  private EtcdLaunch launch(String pod) {
    PodEnvironment environment = environment(pod);
    return new EtcdLaunch(
            Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                .map(environment::expand)
                .toList(),
            environment.variables(),
            user().filter(id -> id != 0).map(String::valueOf),
            Objects.toString(container.getWorkingDir(), "/"))
        .unwrapped();
  }

  PodEnvironment environment(String pod) {
    return new PodEnvironment(set, container, pod, objects);
  }

  MountedFiles files() {
    return new MountedFiles(podSpec(), container, objects);
  }

  private PodSpec podSpec() {
    return set.getSpec().getTemplate().getSpec();
  }

  /** Fails with a hint if settings may hide in an object that could not be read. */
  public void requireReadable() {
    List<Source> unreadable = environment(anyPod()).unreadable();
    if (!unreadable.isEmpty()) {
      throw new ConditionException(
          "SettingsUnreadable",
          "cannot read the variables that etcd's pods take from " + unreadable.get(0),
          "create it with the keys that they name; if it exists, upgrade the operator's chart, whose"
              + " role may read it");
    }
  }

  /**
   * Returns the container's {@code env}, and its flags as {@code ETCD_*} variables, for another
   * container of the same pod. Fails with a hint if a script computes a flag.
   */
  public List<EnvVar> settingsAsVariables() {
    return FlagVariables.of(container, environment(anyPod()).variables().keySet());
  }

  /** Returns the settings that another container of these pods has in its variables. */
  public EtcdSettings settingsOf(Container other) {
    return EtcdSettings.of(
        List.of(), new PodEnvironment(set, other, anyPod(), objects).variables());
  }

  /** Returns this container with the {@link RunningUser}, if that is known. */
  public EtcdContainer runningAs(Optional<Long> user) {
    return new EtcdContainer(set, container, objects, user.or(() -> runningUser));
  }

  /** Returns the user that the template states, else that of a pod, else that of a known image. */
  public Optional<Long> user() {
    // For OpenShift, which assigns the user, Bitnami's chart leaves only runAsNonRoot.
    boolean assigned =
        Optional.ofNullable(container.getSecurityContext())
            .map(SecurityContext::getRunAsNonRoot)
            .orElse(false);
    return statedUser()
        .or(() -> runningUser)
        .or(() -> scripts().filter(any -> !assigned).map(any -> BitnamiScripts.USER));
  }

  /** Returns the template's {@code runAsUser}. */
  public Optional<Long> statedUser() {
    return Optional.ofNullable(container.getSecurityContext())
        .map(SecurityContext::getRunAsUser)
        .or(
            () ->
                Optional.ofNullable(podSpec().getSecurityContext())
                    .map(PodSecurityContext::getRunAsUser));
  }

  public Optional<BitnamiScripts> scripts() {
    return BitnamiScripts.of(EtcdSettings.of(List.of(), environment(anyPod()).variables()));
  }

  /** Names what starts etcd, unless that is etcd itself or Bitnami's scripts. */
  public Optional<String> unknownScript() {
    List<String> command = container.getCommand();
    if (launch(anyPod()).runsEtcd()
        || (scripts().isPresent() && BitnamiScripts.isEntrypoint(command))) {
      return Optional.empty();
    }
    if (command.isEmpty()) {
      return Optional.of(String.valueOf(container.getImage()))
          .filter(image -> !STOCK_IMAGE.matcher(image).matches())
          .map(image -> "the entrypoint of the image " + image);
    }
    // An inline script may contain a password.
    List<String> shown =
        command.stream().takeWhile(word -> word.matches("[-\\w./]+")).limit(3).toList();
    return Optional.of("the command '" + Ascii.truncate(String.join(" ", shown), 100, "...") + "'");
  }

  /** Returns where the pods take root's password from, if that is a Secret. */
  public Optional<SecretEntry> rootPassword() {
    PodEnvironment environment = environment(anyPod());
    return Optional.ofNullable(environment.variables().get(BitnamiScripts.PASSWORD_FILE_VARIABLE))
        .flatMap(files()::originOf)
        .or(() -> environment.originOf(BitnamiScripts.PASSWORD_VARIABLE))
        .filter(entry -> !entry.read(objects).equals(Optional.of("")))
        .flatMap(Entry::inSecret);
  }

  /** Whether members want a certificate from their clients. A trusted CA alone has that effect. */
  boolean verifiesClients() {
    return settings().get("trusted-ca-file").isPresent();
  }

  /** Returns the Secret with root's {@code tls.crt} and {@code tls.key}, which no pod mounts. */
  public Optional<String> rootCertificateSecret() {
    return ROOT_CERTIFICATES.stream()
        .filter(any -> verifiesClients())
        .map(suffix -> set.getMetadata().getName() + suffix)
        .filter(name -> new Entry(Source.secret(name), "tls.key").read(objects).isPresent())
        .findFirst();
  }
}
