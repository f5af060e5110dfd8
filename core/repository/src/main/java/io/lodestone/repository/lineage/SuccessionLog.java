package io.lodestone.repository.lineage;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the successions of a repository, numbered from 1. Each number is taken by a conditional
 * write, so the order does not depend on any clock. A damaged record counts as absent. Thread-safe.
 */
@NullMarked
public final class SuccessionLog {
  private static final String ROOT = "successions/";
  private static final Pattern NAME = Pattern.compile(ROOT + "([0-9]{10})");

  private final ObjectStore store;

  public SuccessionLog(Origins origins) {
    this.store = origins.store();
  }

  /** Returns all successions, the oldest first. */
  public List<Succession> read() throws IOException {
    List<Succession> all = new ArrayList<>();
    for (long number : numbers()) {
      Notes.read(store, name(number), Succession.class).ifPresent(all::add);
    }
    return all;
  }

  /** When this returns, the succession is durable, and comes after all that were stored before. */
  public void append(Succession succession) throws IOException {
    long number = numbers().stream().mapToLong(Long::longValue).max().orElse(0) + 1;
    while (!IdempotentCreate.create(store, name(number), HeaderJson.write(succession))) {
      number++;
    }
  }

  /** Deletes the successions that match, except for the newest {@code kept} of them. */
  public void deleteAllButNewest(int kept, Predicate<Succession> matches) throws IOException {
    int found = 0;
    for (long number : Lists.reverse(numbers())) {
      if (Notes.read(store, name(number), Succession.class).filter(matches).isPresent()
          && ++found > kept) {
        store.delete(name(number));
      }
    }
  }

  /** Appends those that a second repository lacks. */
  public void copyTo(SuccessionLog copy) throws IOException {
    List<Succession> missing = new ArrayList<>(read());
    if (!missing.isEmpty()) {
      missing.removeAll(copy.read());
    }
    for (Succession succession : missing) {
      copy.append(succession);
    }
  }

  /** The names of the stored objects. */
  public List<String> objectNames() throws IOException {
    return numbers().stream().map(SuccessionLog::name).toList();
  }

  private List<Long> numbers() throws IOException {
    return ObjectNames.list(store, ROOT).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> Long.parseLong(name.group(1)))
        .toList();
  }

  private static String name(long number) {
    return ROOT + Strings.padStart(Long.toString(number), 10, '0');
  }
}
