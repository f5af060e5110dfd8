package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.console.text.Formats;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** One folder on the way to a key. */
public record Breadcrumb(String name, ByteString prefix) {
  private static final int MOST = 12;
  private static final int LONGEST_NAME = 48;

  /**
   * The folders that contain a key or a prefix, the outermost first; of very many, the innermost.
   */
  public static List<Breadcrumb> folders(ByteString path) {
    Deque<Breadcrumb> folders = new ArrayDeque<>();
    ByteString parent = ByteString.EMPTY;
    for (TreeEntry entry = TreeEntry.of(parent, path, 0);
        entry.folder();
        entry = TreeEntry.of(parent, path, 0)) {
      folders.addLast(
          new Breadcrumb(
              Formats.shortened(KeyText.of(entry.path().substring(parent.size())), LONGEST_NAME),
              entry.path()));
      if (folders.size() > MOST) {
        folders.removeFirst();
      }
      parent = entry.path();
    }
    return List.copyOf(folders);
  }
}
