package io.lodestone.migrate.fence;

import io.lodestone.api.authpb.Role;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Saves a cluster's roles in a file before {@link AuthFence} takes their write permissions, so that
 * it can give them back later, also in another run. The file has delimited {@code authpb.Role}
 * messages.
 */
public record OriginalRoles(Path file) {

  /** Saves {@code roles}. When this returns, they are on disk. */
  public void remember(List<Role> roles) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel =
        PrivateFiles.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      OutputStream out = Channels.newOutputStream(channel);
      for (Role role : roles) {
        role.writeDelimitedTo(out);
      }
      channel.force(true);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(DurableFiles.parent(file));
  }

  /** The saved roles; empty if there are none. */
  public List<Role> remembered() throws IOException {
    List<Role> roles = new ArrayList<>();
    if (Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        for (Role role = Role.parseDelimitedFrom(in);
            role != null;
            role = Role.parseDelimitedFrom(in)) {
          roles.add(role);
        }
      }
    }
    return roles;
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
