package io.lodestone.testkit.simulation;

import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Set;

/** The attributes of a simulated file at one moment. All its times are the modification time. */
record DiskAttributes(
    Object fileKey,
    boolean isDirectory,
    long size,
    FileTime lastModifiedTime,
    UserPrincipal owner,
    GroupPrincipal group,
    Set<PosixFilePermission> permissions)
    implements PosixFileAttributes {
  static DiskAttributes of(Inode inode) {
    return new DiskAttributes(
        inode,
        inode.directory,
        inode.size(),
        inode.modified,
        inode.owner,
        inode.group,
        new HashSet<>(inode.permissions));
  }

  @Override
  public FileTime lastAccessTime() {
    return lastModifiedTime;
  }

  @Override
  public FileTime creationTime() {
    return lastModifiedTime;
  }

  @Override
  public boolean isRegularFile() {
    return !isDirectory;
  }

  @Override
  public boolean isSymbolicLink() {
    return false;
  }

  @Override
  public boolean isOther() {
    return false;
  }
}
