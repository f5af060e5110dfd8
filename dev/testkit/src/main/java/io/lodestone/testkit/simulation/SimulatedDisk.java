package io.lodestone.testkit.simulation;

import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * A file system in memory that can fill up, break or be lost. It outlives the processes that use
 * it. It has no links, records permissions without enforcing them, and does not imitate power loss:
 * a write is kept whether or not it was forced. Confined to its simulation.
 */
public final class SimulatedDisk {
  private final Volume volume;
  private final FileTree tree;
  private final DiskProvider provider;
  private final DiskView testView;
  private final IdentityHashMap<SimulatedProcess, DiskView> views = new IdentityHashMap<>();

  public SimulatedDisk(Simulation simulation) {
    volume = new Volume(simulation);
    tree = new FileTree(volume);
    provider = new DiskProvider(volume, tree);
    testView = new DiskView(provider, Optional.empty());
  }

  /**
   * Returns a path for {@code process}. Each change through it begins with {@link
   * SimulatedProcess#step}. Relative paths start at the root.
   */
  public Path path(SimulatedProcess process, String path) {
    return views.computeIfAbsent(process, this::newView).getPath(path);
  }

  /** Returns a path for the test itself. It takes no steps, but meets the same faults. */
  public Path path(String path) {
    return testView.getPath(path);
  }

  private DiskView newView(SimulatedProcess process) {
    DiskView view = new DiskView(provider, Optional.of(process));
    process.atEnd(view::releaseFiles);
    return view;
  }

  /**
   * Leaves no free space. As on tmpfs, a file can still grow to the end of its last 4 KiB block,
   * empty files and directories need no space, and space that is freed can be used again.
   */
  public void fill() {
    volume.fill();
  }

  /** Undoes {@link #fill}. */
  public void free() {
    volume.free();
  }

  /** Sets whether every change and every force fails with an I/O error. */
  public void failWrites(boolean fail) {
    volume.failWrites(fail);
  }

  /** Deletes everything but the root. As after {@code rm -r}, open files stay usable. */
  public void lose() {
    tree.clear();
  }

  /** Returns a number that changes with any content or name, but not with times or permissions. */
  public long version() {
    return volume.version();
  }

  /** Returns the size of a file in bytes, or 0 if it is absent. */
  public long size(String path) {
    return tree.size(testView.getPath(path).key());
  }
}
