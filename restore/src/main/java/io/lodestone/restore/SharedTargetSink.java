package io.lodestone.restore;

import com.google.common.io.Closer;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Lets root restore into directories that another user can change. The real sink writes where only
 * root can enter, and the finished files are then moved into place. Confined to one thread.
 */
@NullMarked
final class SharedTargetSink implements RevisionSink {
  private final Closer resources;
  private final List<SharedDirectory> directories;
  private final RevisionSink sink;

  /** Opens the real sink, after it has added the directories that it writes. */
  interface Opening {
    RevisionSink open(List<SharedDirectory> directories) throws IOException;
  }

  private SharedTargetSink(Closer resources, List<SharedDirectory> directories, RevisionSink sink) {
    this.resources = resources;
    this.directories = directories;
    this.sink = sink;
  }

  /** Returns whether these directories need this sink. Fails with a hint at another user's link. */
  static boolean isNeededFor(List<Path> paths) throws IOException {
    boolean shared = false;
    for (Path path : paths) {
      shared |= RootFiles.isShared(path);
    }
    return shared;
  }

  static RevisionSink open(Opening opening) throws IOException {
    Closer resources = Closer.create();
    List<SharedDirectory> directories = new ArrayList<>();
    try {
      RevisionSink sink;
      try {
        sink = opening.open(directories);
      } finally {
        directories.forEach(resources::register);
      }
      resources.register(sink::close);
      return new SharedTargetSink(resources, directories, sink);
    } catch (IOException | RuntimeException e) {
      resources.close();
      throw e;
    }
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    try {
      sink.accept(item);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  @Override
  public long commit() throws IOException, InterruptedException {
    long revision;
    try {
      revision = sink.commit();
    } catch (IOException e) {
      throw explain(e);
    }
    for (SharedDirectory directory : directories) {
      directory.publish();
    }
    return revision;
  }

  private IOException explain(IOException failure) {
    IOException explained = failure;
    for (SharedDirectory directory : directories) {
      explained = directory.explain(explained);
    }
    return explained;
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
