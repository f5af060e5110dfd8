package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A machine's kept files, adapted to new names and addresses: settings are rewritten, and
 * certificates are issued again from the kept CAs. It starts from the machine's own copy of a file
 * where that stays, so it keeps newer settings, and certificates that already fit. Confined to one
 * thread.
 */
public final class MappedFiles {
  private static final Pattern FIRST_CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----\\s*");

  /**
   * The kubelet makes or requests these again if they are missing, unless its settings name them.
   */
  private static final Pattern KUBELET_SERVING =
      Pattern.compile("/var/lib/kubelet/pki/kubelet(\\.crt|\\.key|-server-.*)");

  private final Machine machine;
  private final List<KeptFile> kept;
  private final List<String> inUse;
  private final HostMap map;
  private final KubeadmIssuer kubeadm;

  /**
   * In the order of writing. A key comes before its certificate, so a run that was killed between
   * them issues both again.
   */
  private final Map<String, String> changed = new LinkedHashMap<>();

  private MappedFiles(Machine machine, List<KeptFile> kept, HostMap map, Path scratch) {
    this.machine = machine;
    this.inUse =
        kept.stream()
            .flatMap(file -> FileReferences.in(file).stream())
            .map(FileReferences.Reference::path)
            .distinct()
            .toList();
    this.kept =
        kept.stream()
            .filter(
                file ->
                    inUse.contains(file.path()) || !KUBELET_SERVING.matcher(file.path()).matches())
            .toList();
    this.map = map;
    this.kubeadm = new KubeadmIssuer(machine, map, scratch);
  }

  /**
   * Changes nothing outside of {@code scratch}.
   *
   * @param preview the machine with its kept files put back
   */
  public static MappedFiles of(Machine preview, List<KeptFile> kept, HostMap map, Path scratch)
      throws IOException, InterruptedException {
    MappedFiles files = new MappedFiles(preview, kept, map, scratch);
    files.rewriteSettings();
    files.issueCertificates();
    files.renameKubelet();
    return files;
  }

  /** Returns the paths of the files that were adapted. */
  public List<String> changedPaths() {
    return changed.keySet().stream().sorted().toList();
  }

  /** Returns all files to put back. */
  public List<KeptFile> files() {
    Stream<KeptFile> adapted =
        changed.entrySet().stream()
            .map(
                change -> {
                  KeptFile old =
                      kept.stream()
                          .filter(file -> file.path().equals(change.getKey()))
                          .findFirst()
                          .orElse(
                              new KeptFile(
                                  change.getKey(), "root", "root", 0600, Optional.empty()));
                  return new KeptFile(
                      old.path(),
                      old.owner(),
                      old.group(),
                      old.mode(),
                      Optional.of(base64(change.getValue())));
                });
    return Stream.concat(kept.stream().filter(file -> !changed.containsKey(file.path())), adapted)
        .toList();
  }

  /** Latin-1 keeps every byte as it is. */
  private String text(String path) throws IOException {
    Optional<Path> file = machine.find(path).filter(Files::isRegularFile);
    return changed.getOrDefault(
        path, file.isEmpty() ? "" : Files.readString(file.get(), StandardCharsets.ISO_8859_1));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Changes a link's target too, so that it stays a link. */
  private void change(String path, String text) {
    FileSetNotes.in(kept)
        .linkTarget(path)
        .map(target -> Path.of(path).resolveSibling(target).normalize().toString())
        .filter(target -> kept.stream().anyMatch(file -> file.path().equals(target)))
        .ifPresent(target -> changed.put(target, text));
    changed.put(path, text);
  }

  private void rewriteSettings() throws IOException {
    for (KeptFile file : kept) {
      String text = FileReferences.isSettings(file.path()) ? text(file.path()) : "";
      if (!map.rewrite(text).equals(text)) {
        change(file.path(), map.rewrite(text));
      }
    }
  }

  private void issueCertificates() throws IOException, InterruptedException {
    for (String path : inUse) {
      PemContents pem = PemContents.of(text(path), path);
      Optional<MappedCertificate> certificate =
          pem.leaf().map(leaf -> new MappedCertificate(leaf, map));
      // The kubelet discards the key of the CA that it makes for itself, and nobody trusts that CA.
      boolean madeByKubelet =
          KUBELET_SERVING.matcher(path).matches() && pem.leaf().flatMap(pem::issuerOf).isPresent();
      if (certificate.isEmpty() || madeByKubelet || !certificate.get().lacksNewHost()) {
        continue;
      }
      if (kubeadm.issues(path)) {
        KubeadmIssuer.Issued issued = kubeadm.issue(path, certificate.get());
        change(path.replaceFirst("crt$", "key"), issued.key());
        change(path, issued.certificate());
      } else {
        change(
            path,
            FIRST_CERTIFICATE
                .matcher(text(path))
                .replaceFirst(
                    certificate.get().issue(caKey(path, certificate.get()), Instant.now())));
      }
    }
  }

  private PrivateKey caKey(String path, MappedCertificate certificate) throws IOException {
    PemContents all = PemContents.NONE;
    List<String> unreadable = new ArrayList<>();
    for (KeptFile file : kept) {
      try {
        all = all.and(PemContents.of(text(file.path()), file.path()));
      } catch (LodestoneException e) {
        unreadable.add("; " + e.getMessage());
      }
    }
    String hosts = String.join(", ", certificate.newHosts());
    return all.issuerOf(certificate.old())
        .flatMap(all::keyOf)
        .orElseThrow(
            () ->
                new LodestoneException(
                    path
                        + " must be issued again, but the key of its CA is not among the kept files"
                        + String.join("", unreadable),
                    "issue a certificate for "
                        + hosts
                        + ", and put it and its key in their places on "
                        + machine.hostName()));
  }

  private void renameKubelet() throws IOException, InterruptedException {
    for (KubeletLogin login : KubeletLogin.of(machine)) {
      if (map.newOf(login.node()).equals(login.node())) {
        continue;
      }
      KubeadmIssuer.Issued issued =
          kubeadm.issueForKubelet(map.newOf(login.node()), login.certificate());
      if (login.file().isPresent()) {
        change(login.file().get(), issued.certificate() + issued.key());
      } else {
        change(
            KubeletLogin.KUBECONFIG,
            text(KubeletLogin.KUBECONFIG)
                .replaceFirst("(?<=client-certificate-data:).*", " " + base64(issued.certificate()))
                .replaceFirst("(?<=client-key-data:).*", " " + base64(issued.key())));
      }
    }
  }
}
