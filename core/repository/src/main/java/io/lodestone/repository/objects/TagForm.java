package io.lodestone.repository.objects;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a server wants an entity tag in {@code If-Match}. HTTP quotes it, but some releases of Ceph,
 * and services built on them, match only a tag without quotes.
 */
@NullMarked
public enum TagForm {
  AS_RECEIVED,
  UNQUOTED;

  private static final Logger LOG = LoggerFactory.getLogger(TagForm.class);
  private static final String WRONG_TAG = "\"" + "0".repeat(32) + "\"";

  /**
   * Rewrites an object to find the form in which the server rejects a wrong tag and accepts the
   * right one.
   *
   * @param name an object that only the caller writes
   * @return empty if the server ignores or refuses the condition
   */
  public static Optional<TagForm> probe(ObjectStore store, String name) throws IOException {
    Optional<TaggedObject> own = store.readTagged(name);
    if (own.isEmpty()) {
      return Optional.empty();
    }
    TaggedObject wrong = new TaggedObject(own.get().bytes(), WRONG_TAG);
    try {
      for (TagForm form : values()) {
        if (store.replaceIfUnchanged(name, form.apply(wrong))) {
          return Optional.empty();
        }
        if (store.replaceIfUnchanged(name, form.apply(own.get()))) {
          return Optional.of(form);
        }
      }
    } catch (RefusedStoreException e) {
      LOG.atDebug().setCause(e).log("the server refuses writes with If-Match");
    }
    return Optional.empty();
  }

  /** Returns the object with its tag in this form. */
  public TaggedObject apply(TaggedObject object) {
    return this == UNQUOTED
        ? new TaggedObject(object.bytes(), object.tag().replace("\"", ""))
        : object;
  }
}
