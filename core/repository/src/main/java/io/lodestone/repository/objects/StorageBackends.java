package io.lodestone.repository.objects;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the {@link StorageBackend} of an address. A folder has none. */
@NullMarked
public final class StorageBackends {
  private static final ImmutableList<StorageBackend> ALL =
      ImmutableList.copyOf(
          ServiceLoader.load(StorageBackend.class, StorageBackend.class.getClassLoader()));

  private StorageBackends() {}

  public static List<StorageBackend> all() {
    return ALL;
  }

  /** Empty for a folder, and for an unknown scheme. */
  public static Optional<StorageBackend> of(String address) {
    return ALL.stream()
        .filter(backend -> address.strip().startsWith(backend.scheme() + "://"))
        .findFirst();
  }

  /** The schemes for a message, such as {@code s3://, minio:// or azure://}. */
  public static String describeSchemes() {
    return alternatives(ALL.stream().map(backend -> backend.scheme() + "://").toList());
  }

  static String describeExamples() {
    return alternatives(ALL.stream().flatMap(backend -> backend.examples().stream()).toList());
  }

  /** A regular expression for any of the schemes. */
  static String schemePattern() {
    return ALL.stream().map(StorageBackend::scheme).collect(Collectors.joining("|"));
  }

  /** Empty if the address has no backend. Fails with a hint if it has one, and is invalid. */
  static Optional<StoreAddress> parse(String address) {
    return of(address).map(backend -> backend.parse(address.strip()));
  }

  private static String alternatives(List<String> words) {
    int last = words.size() - 1;
    return String.join(", ", words.subList(0, last)) + " or " + words.get(last);
  }
}
