package io.lodestone.testkit.simulation;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and changes the attributes of a simulated file. A change is a step, and needs no space. */
record DiskAttributeView(DiskProvider provider, Path path) implements PosixFileAttributeView {
  @Override
  public String name() {
    return "posix";
  }

  @Override
  public PosixFileAttributes readAttributes() throws IOException {
    return DiskAttributes.of(provider.inode(path));
  }

  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    Inode inode = provider.inodeToChange(path);
    if (modified != null) {
      inode.modified = modified;
    }
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    provider.inodeToChange(path).permissions = Set.copyOf(permissions);
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return provider.inode(path).owner;
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    provider.inodeToChange(path).owner = owner;
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    provider.inodeToChange(path).group = group;
  }
}
