package io.lodestone.repository.objects;

import com.google.common.collect.Streams;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks and lists the names of objects. Every accepted name can be used in every kind of store. If
 * the store is a directory, no accepted name leads out of it.
 */
public final class ObjectNames {
  private static final Pattern LEGAL =
      Pattern.compile("(?!.*(^|/)\\.{1,2}(/|$))[A-Za-z0-9._:+-]+(/[A-Za-z0-9._:+-]+)*");
  private static final int MAX_LENGTH = 512;

  private ObjectNames() {}

  static boolean isLegal(String name) {
    return name.length() <= MAX_LENGTH && LEGAL.matcher(name).matches();
  }

  /** Returns {@code name}, or throws IllegalArgumentException if it is not a legal name. */
  public static String checked(String name) {
    if (!isLegal(name)) {
      throw new IllegalArgumentException("not an object name: " + name);
    }
    return name;
  }

  /** Lists the names that begin with a prefix, ascending. For folders that stay small. */
  public static List<String> list(ObjectStore store, String prefix) throws IOException {
    try {
      return Streams.stream(store.list(prefix, "")).map(StoredObject::name).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
