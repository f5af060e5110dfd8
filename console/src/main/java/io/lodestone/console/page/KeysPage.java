package io.lodestone.console.page;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.client.tree.TreeEntry;
import io.lodestone.client.tree.TreeLevel;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.text.Formats;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One page of one level of the tree of keys.
 *
 * @param next the {@code from} of the next page
 * @param kubernetes whether these keys are an API server's, which the console does not write
 */
public record KeysPage(
    ByteString prefix,
    long revision,
    List<TreeEntry> entries,
    Optional<ByteString> next,
    boolean kubernetes) {
  public static KeysPage load(ConsoleRequest request) throws IOException {
    ByteString prefix = request.prefix();
    TreeLevel level =
        request
            .services()
            .keys()
            .level(request.cluster(), request.moment(), prefix, request.parameters().bytes("from"));
    return new KeysPage(
        prefix,
        level.revision(),
        level.entries(),
        level.next(),
        KubernetesKeys.contains(request.cluster(), prefix));
  }

  /** An entry's name below the last folder of the prefix. */
  public String name(TreeEntry entry) {
    int folder =
        Iterables.getLast(Breadcrumb.folders(prefix), new Breadcrumb("", ByteString.EMPTY))
            .prefix()
            .size();
    return entry.path().size() == folder
        ? "(the folder's own key)"
        : Formats.key(entry.path().substring(folder));
  }
}
