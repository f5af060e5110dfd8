package io.lodestone.restore.machine.kubeadm;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.kubernetes.codec.EncryptionSections;
import io.lodestone.kubernetes.codec.ValueSample;
import io.lodestone.kubernetes.print.KubectlYaml;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Checks that a machine's API server will be able to decrypt the data that are restored, and adds
 * the keys that it lacks from kept versions of its configuration. Immutable.
 */
public final class EncryptionCheck {
  private static final String FLAG = "encryption-provider-config";

  private final Machine preview;
  private final Optional<String> path;

  private EncryptionCheck(Machine preview, Optional<String> path) {
    this.preview = preview;
    this.path = path;
  }

  /**
   * What the check has found.
   *
   * @param amended the configuration with the keys that it lacked
   * @param added names those keys
   * @param warnings name values that stay unreadable, but do not keep the API server from serving
   */
  public record Outcome(Optional<KeptFile> amended, List<String> added, List<String> warnings) {}

  /**
   * Returns the check of a machine as it will be after its files are back. Empty if it has no API
   * server, or if the configuration of that server is known only inside its container.
   */
  public static Optional<EncryptionCheck> of(Machine preview, Installation installation)
      throws IOException {
    return ApiServer.of(preview, installation)
        .map(server -> Optional.ofNullable(server.flags().get(FLAG)))
        .filter(named -> named.stream().allMatch(file -> preview.find(file).isPresent()))
        .map(named -> new EncryptionCheck(preview, named));
  }

  /** Returns those of some kept files that configure encryption. */
  public static List<KeptFile> configurationsIn(List<KeptFile> files) {
    return files.stream()
        .filter(
            file ->
                file.content().stream()
                    .map(ByteString::toStringUtf8)
                    .anyMatch(
                        text -> text.contains("EncryptionConfig") && text.contains("providers")))
        .toList();
  }

  /**
   * Whether the data have to be read. They need not if the configuration is the one that was kept
   * at the point, and has not changed since.
   */
  public boolean needsValues(List<KeptFile> atPoint, List<KeptFile> later) throws IOException {
    if (path.isEmpty()) {
      return !atPoint.isEmpty() || !later.isEmpty();
    }
    Optional<ByteString> present = Optional.of(ByteString.copyFrom(Files.readAllBytes(file())));
    return atPoint.stream().noneMatch(this::isOwn)
        || Stream.concat(atPoint.stream(), later.stream())
            .anyMatch(kept -> isOwn(kept) && !kept.content().equals(present));
  }

  private boolean isOwn(KeptFile file) {
    return path.equals(Optional.of(file.path()));
  }

  private Path file() {
    return preview.find(path.orElseThrow()).orElseThrow();
  }

  /**
   * Fails with a hint if the API server could not become ready.
   *
   * @param kept the configurations to take keys from
   */
  public Outcome run(List<ValueSample> values, List<KeptFile> kept, Path scratch)
      throws IOException {
    EncryptionSections sections =
        path.isPresent() ? EncryptionSections.read(file()) : EncryptionSections.none();
    List<EncryptionSections> sources = readAll(kept, scratch);
    List<String> added = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (ValueSample sample : values) {
      if (sections.canRead(sample)) {
        continue;
      }
      Optional<EncryptionSections> amended = sections.withProviderFor(sample, sources);
      if (amended.isPresent() && path.isPresent()) {
        sections = amended.get();
        added.add(describeProvider(sample) + " for " + sample.resource() + ", to " + path.get());
      } else if (sample.blocksReadiness()) {
        throw refusal(sample, amended.isPresent());
      } else {
        warnings.add(describeProblem(sample));
      }
    }
    return new Outcome(
        added.isEmpty() ? Optional.empty() : Optional.of(keep(sections, kept)), added, warnings);
  }

  private static List<EncryptionSections> readAll(List<KeptFile> files, Path scratch)
      throws IOException {
    List<EncryptionSections> all = new ArrayList<>();
    for (KeptFile file : files) {
      Path copy = RootFiles.createTempDirectory(scratch, "encryption").resolve("encryption.yaml");
      RootFiles.append(copy, file.content().orElseThrow().toByteArray());
      try {
        all.add(EncryptionSections.read(copy));
      } catch (InvalidConfigException e) {
        // It was kept while somebody was editing it. A key that only it has is reported as missing.
        LoggerFactory.getLogger(EncryptionCheck.class)
            .atDebug()
            .addKeyValue("file", file.path())
            .log("skipping a kept configuration that is invalid");
      }
    }
    return all;
  }

  private static String describeProvider(ValueSample sample) {
    return sample
        .keyId()
        .map(id -> "the " + id.provider() + " key " + id.name())
        .orElse("the provider identity");
  }

  private String describeProblem(ValueSample sample) {
    return "the API server on "
        + preview.hostName()
        + " could not decrypt the "
        + sample.resource()
        + " of that point, such as "
        + sample.key()
        + ": they need "
        + describeProvider(sample)
        + path.map(file -> ", which " + file + " lacks").orElse(", and it has no --" + FLAG);
  }

  private LodestoneException refusal(ValueSample sample, boolean isKept) {
    return isKept
        ? new LodestoneException(
                describeProblem(sample), "give it that flag, or bring back its kept settings")
            .remediedBy(RecoveryRemedy.REPLACE_FILES)
        : new LodestoneException(
            describeProblem(sample),
            "no kept file has that key: add it to the configuration on each control plane, or choose another point");
  }

  /** The file keeps its owner and mode, and loses its comments. */
  private KeptFile keep(EncryptionSections sections, List<KeptFile> kept) throws IOException {
    String content = KubectlYaml.of(sections.toTree());
    Optional<String> encoded =
        Optional.of(Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8)));
    Path own = preview.resolve(path.orElseThrow());
    Optional<KeptFile> before = kept.stream().filter(this::isOwn).findFirst();
    if (Files.notExists(own) && before.isPresent()) {
      KeptFile old = before.get();
      return new KeptFile(old.path(), old.owner(), old.group(), old.mode(), encoded);
    }
    Path model = Files.exists(own) ? own : file();
    PosixFileAttributes attributes = Files.readAttributes(model, PosixFileAttributes.class);
    return new KeptFile(
        path.get(),
        attributes.owner().getName(),
        attributes.group().getName(),
        (Integer) Files.getAttribute(model, "unix:mode") & 0777,
        encoded);
  }
}
