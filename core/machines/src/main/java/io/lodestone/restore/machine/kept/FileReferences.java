package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.distribution.RancherPlatform;
import io.lodestone.restore.machine.kubeadm.PodVolumes;
import io.lodestone.restore.machine.os.NamedPaths;
import io.lodestone.restore.machine.os.NamedPaths.Reference;
import io.lodestone.restore.machine.os.YamlNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the files that kept manifests, units and settings name. */
public final class FileReferences {
  private static final Pattern SETTINGS =
      Pattern.compile(".*(\\.(ya?ml|env|conf|service|kubeconfig)|/(default|sysconfig)/[^/]+)");

  private FileReferences() {}

  /** Returns what one file names. It is taken to be read on the machine, unless it is a pod. */
  public static List<Reference> in(KeptFile file) {
    return in(file, List.of());
  }

  /** Returns what these files name. One that a pod mounts names paths inside that pod. */
  public static List<Reference> among(Collection<KeptFile> files) {
    List<PodVolumes> pods = podsAmong(files);
    return files.stream().flatMap(file -> in(file, pods).stream()).toList();
  }

  private static List<PodVolumes> podsAmong(Collection<KeptFile> files) {
    return files.stream()
        .filter(file -> file.path().startsWith(StaticPod.MANIFESTS))
        .map(file -> PodVolumes.of(file.path(), file.text()))
        .filter(PodVolumes::isControlPlane)
        .toList();
  }

  private static List<Reference> in(KeptFile file, List<PodVolumes> pods) {
    String path = file.path();
    if (!isSettings(path) && !(path.endsWith(".json") && isAdmission(file.text()))) {
      return List.of();
    }
    String text = file.text();
    if (path.startsWith(StaticPod.MANIFESTS)) {
      PodVolumes pod = PodVolumes.of(path, text);
      // Other pods may name files of their images.
      return NamedPaths.in(text, pod::onHost, pod.isControlPlane());
    }
    UnaryOperator<String> onHost =
        named ->
            pods.stream()
                .filter(pod -> pod.mounts(path))
                .map(pod -> pod.onHost(named))
                .filter(mapped -> !mapped.equals(NamedPaths.normalized(named)))
                .findFirst()
                .orElse(NamedPaths.normalized(named));
    return Stream.concat(
            NamedPaths.in(text, onHost, true).stream(),
            isAdmission(text) ? admissionPlugins(path, text, onHost) : Stream.empty())
        .toList();
  }

  private static boolean isAdmission(String text) {
    return text.contains("AdmissionConfiguration");
  }

  /** A plugin's settings may be in another file, whose path may be relative to this one. */
  private static Stream<Reference> admissionPlugins(
      String path, String text, UnaryOperator<String> onHost) {
    return YamlNode.parse(path, text).get("plugins").items().stream()
        .filter(plugin -> plugin.get("configuration").names().isEmpty())
        .map(plugin -> plugin.get("path").text())
        .filter(named -> !named.isEmpty() && NamedPaths.isPath("/" + named))
        .map(
            named ->
                new Reference(
                    named,
                    named.startsWith("/")
                        ? onHost.apply(named)
                        : Path.of(path).resolveSibling(named).normalize().toString(),
                    true));
  }

  /** The manifests that k3s and RKE2 deploy name only files inside their pods. */
  static boolean isSettings(String path) {
    return SETTINGS.matcher(path).matches() && !path.contains(RancherPlatform.MANIFESTS);
  }

  /**
   * Returns the paths that these files require, in order. What a drop-in has reset does not count.
   */
  public static List<String> required(Collection<KeptFile> files) {
    FileSetNotes notes = FileSetNotes.in(List.copyOf(files));
    Map<Optional<String>, List<KeptFile>> byUnit =
        files.stream()
            .filter(file -> !KeptUnits.isAlias(file, notes))
            .collect(Collectors.groupingBy(file -> KeptUnits.unitOf(file.path())));
    List<Reference> inEffect = new ArrayList<>();
    Set<String> switchedOff = new HashSet<>();
    byUnit.forEach(
        (unit, parts) -> {
          if (unit.isPresent()) {
            inEffect.addAll(NamedPaths.inText(KeptUnits.effectiveText(parts)));
            parts.forEach(part -> in(part).forEach(one -> switchedOff.add(one.path())));
          }
        });
    inEffect.forEach(one -> switchedOff.remove(one.path()));
    List<PodVolumes> pods = podsAmong(files);
    Set<String> named = among(files).stream().map(Reference::path).collect(Collectors.toSet());
    byUnit.getOrDefault(Optional.empty(), List.of()).stream()
        .filter(file -> !switchedOff.contains(file.path()))
        // A mounted folder may also have old copies that nothing reads.
        .filter(
            file ->
                named.contains(file.path())
                    || file.path().startsWith(StaticPod.MANIFESTS)
                    || pods.stream().noneMatch(pod -> pod.mounts(file.path())))
        .forEach(file -> inEffect.addAll(in(file, pods)));
    return inEffect.stream()
        .filter(Reference::required)
        .map(Reference::path)
        .distinct()
        .sorted()
        .toList();
  }
}
