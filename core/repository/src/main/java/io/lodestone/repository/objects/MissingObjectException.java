package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;

/** Reports that a requested object does not exist in the object store. */
public final class MissingObjectException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final String name;

  public MissingObjectException(String location, String name) {
    super(
        "object " + name + " is missing from " + location,
        "a second repository or an older version in the bucket may have the object; if not, see which points are intact");
    remediedBy(RepositoryRemedy.DESCRIBE);
    this.name = name;
  }

  /** The name of the missing object. */
  public String name() {
    return name;
  }
}
