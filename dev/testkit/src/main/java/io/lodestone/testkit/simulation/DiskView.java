package io.lodestone.testkit.simulation;

import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A simulated disk as one process sees it, or as the test does. Owns that user's open files. */
final class DiskView extends FileSystem {
  static final Set<String> ATTRIBUTE_VIEWS = Set.of("basic", "owner", "posix");

  private final DiskProvider provider;
  private final Optional<SimulatedProcess> process;
  private final List<DiskChannel> channels = new ArrayList<>();

  DiskView(DiskProvider provider, Optional<SimulatedProcess> process) {
    this.provider = provider;
    this.process = process;
  }

  /** Comes before every change. */
  void step() {
    process.ifPresent(SimulatedProcess::step);
  }

  /** Comes before every other operation. */
  void requireAlive() {
    process.ifPresent(SimulatedProcess::requireAlive);
  }

  void opened(DiskChannel channel) {
    channels.add(channel);
  }

  /** Returns false if the channel was released before. */
  boolean forget(DiskChannel channel) {
    return channels.remove(channel);
  }

  void releaseFiles() {
    List.copyOf(channels).forEach(DiskChannel::release);
  }

  @Override
  public DiskPath getPath(String first, String... more) {
    return new DiskPath(this, Path.of(first, more));
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException("a simulated disk stays open");
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of(provider.volume());
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return ATTRIBUTE_VIEWS;
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    PathMatcher matcher = FileTree.ROOT.getFileSystem().getPathMatcher(syntaxAndPattern);
    return path -> matcher.matches(Path.of(path.toString()));
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException("a simulated disk has no user database");
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException("a simulated disk cannot be watched");
  }
}
