package io.lodestone.restore.machine;

import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.YamlFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the files that kept manifests, units and settings name. */
public final class FileReferences {
  private static final Pattern SETTINGS =
      Pattern.compile(".*(\\.(ya?ml|env|conf|service)|/(default|sysconfig)/[^/]+)");

  /** As in {@code --cert-file=/a}, {@code client-key: "/a"} and {@code EnvironmentFile=-/a}. */
  private static final Pattern NAMED_FILE =
      Pattern.compile(
          "(?i)(?<!log[-_]|pid[-_]|lock[-_]|pid)(?:file|config|client-certificate|client-key|certificate-authority)[\"']?[ =:]+[\"']?(-?)(/[^\\s\"',]+)");

  /** The kubelet's bootstrap file is deleted once it has joined, but stays in its flags. */
  private static final Pattern TEMPORARY =
      Pattern.compile(
          "/(dev|proc|sys|run|var/run|var/log)/.*|.*/bootstrap-kubelet.conf|.*[%$\\p{Cntrl}].*");

  /** A bare machine has these from its operating system. */
  private static final Pattern SYSTEM_CA_BUNDLE =
      Pattern.compile("/etc/(ssl|pki/tls)/certs/ca-(certificates|bundle)\\.crt");

  private static final Pattern CONTROL_PLANE =
      Pattern.compile("(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)\\.yaml");

  /**
   * One named file.
   *
   * @param written the path as the program sees it, which may be inside a container
   * @param path the path on the machine
   * @param required whether the program cannot start without the machine's file
   */
  public record Reference(String written, String path, boolean required) {}

  private FileReferences() {}

  public static List<Reference> in(KeptFile file) {
    return isSettings(file.path()) ? in(file, file.text()) : List.of();
  }

  private static List<Reference> in(KeptFile file, String text) {
    boolean manifest = file.path().startsWith(StaticPod.MANIFESTS);
    // Other pods may name files of their images.
    boolean essential = !manifest || CONTROL_PLANE.matcher(Machine.baseName(file.path())).matches();
    YamlNode pod = manifest ? parse(file.path(), text) : new YamlNode(Map.of());
    return text.lines()
        .filter(line -> !line.strip().startsWith("#"))
        .flatMap(line -> NAMED_FILE.matcher(line).results())
        .filter(named -> !TEMPORARY.matcher(named.group(2)).matches() && isPath(named.group(2)))
        .map(
            named ->
                new Reference(
                    named.group(2),
                    onHost(pod, named.group(2)),
                    essential
                        && named.group(1).isEmpty()
                        && !SYSTEM_CA_BUNDLE.matcher(named.group(2)).matches()))
        .toList();
  }

  /** The manifests that k3s and RKE2 deploy name only files inside their pods. */
  static boolean isSettings(String path) {
    return SETTINGS.matcher(path).matches() && !path.contains(RancherPlatform.MANIFESTS);
  }

  private static boolean isPath(String text) {
    try {
      return Path.of(text).isAbsolute();
    } catch (InvalidPathException e) {
      return false; // The locale cannot encode it.
    }
  }

  static YamlNode parse(String path, String text) {
    try {
      return new YamlNode(new YamlFile(Path.of(path)).valuesOf(text));
    } catch (InvalidConfigException e) {
      return new YamlNode(
          Map.of()); // A broken manifest is kept too, and its paths count as written.
    }
  }

  private static String onHost(YamlNode pod, String path) {
    return Path.of(
            pod.get("spec").get("containers").items().stream()
                .flatMap(container -> StaticPodPlatform.mountedPath(pod, container, path).stream())
                .findFirst()
                .orElse(path))
        .normalize()
        .toString();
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
            inEffect.addAll(in(parts.get(0), KeptUnits.effectiveText(parts)));
            parts.forEach(part -> in(part).forEach(named -> switchedOff.add(named.path())));
          }
        });
    inEffect.forEach(named -> switchedOff.remove(named.path()));
    byUnit.getOrDefault(Optional.empty(), List.of()).stream()
        .filter(file -> !switchedOff.contains(file.path()))
        .forEach(file -> inEffect.addAll(in(file)));
    return inEffect.stream()
        .filter(Reference::required)
        .map(Reference::path)
        .distinct()
        .sorted()
        .toList();
  }
}
