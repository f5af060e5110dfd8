package io.lodestone.restore.machine.kept;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.client.ClusterLogin;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** The files from which a machine's agent takes the password of a cluster's root. Stateless. */
@NullMarked
public final class SavedRootPasswords {
  private SavedRootPasswords() {}

  /**
   * Returns those files with a new password, and with their owners. One that another cluster uses
   * too is left out, since that cluster keeps its password.
   */
  public static List<KeptFile> changedTo(
      String password, Machine machine, Collection<String> endpoints) throws IOException {
    Set<String> own = new TreeSet<>();
    Set<String> ofOthers = new HashSet<>();
    for (AgentSettings.Cluster cluster : AgentFiles.clustersOn(machine)) {
      ClusterLogin login = cluster.source().login();
      if (login.password().orElse(null) instanceof SecretSource.InFile named) {
        boolean isRoot = login.user().equals(Optional.of("root"));
        (isRoot && AgentFiles.isAt(cluster, endpoints) ? own : ofOthers)
            .add(named.file().normalize().toString());
      }
    }
    own.removeAll(ofOthers);
    String content = Base64.getEncoder().encodeToString((password + "\n").getBytes(UTF_8));
    List<KeptFile> files = new ArrayList<>();
    for (String path : own) {
      Optional<Path> file = machine.find(path);
      if (file.isPresent()) {
        PosixFileAttributes old = Files.readAttributes(file.get(), PosixFileAttributes.class);
        files.add(
            new KeptFile(
                path, old.owner().getName(), old.group().getName(), 0600, Optional.of(content)));
      }
    }
    return files;
  }
}
