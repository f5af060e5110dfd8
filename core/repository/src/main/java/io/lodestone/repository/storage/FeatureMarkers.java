package io.lodestone.repository.storage;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Stores an empty object for each feature that a writer adds to {@code repository.json}. That file
 * is overwritten without a condition, so one of two concurrent changes can be lost. A marker is
 * stored first and never deleted, so the change can be made again. Thread-safe.
 */
@NullMarked
public final class FeatureMarkers {

  public static final String FOLDER = "features/";

  private final ObjectStore store;

  FeatureMarkers(ObjectStore store) {
    this.store = store;
  }

  /** When this returns, the marker is durable. */
  void add(Feature feature) throws IOException {
    IdempotentCreate.overwrite(store, name(feature), ByteString.EMPTY);
  }

  Set<Feature> read() throws IOException {
    List<String> names = ObjectNames.list(store, FOLDER);
    Set<Feature> marked = EnumSet.allOf(Feature.class);
    marked.removeIf(feature -> !names.contains(name(feature)));
    return marked;
  }

  private static String name(Feature feature) {
    return FOLDER + feature.name().toLowerCase(Locale.ROOT);
  }
}
