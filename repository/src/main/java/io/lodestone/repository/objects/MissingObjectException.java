package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;

/** Reports that a requested object does not exist in the object store. */
public final class MissingObjectException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final String name;

  public MissingObjectException(String location, String name) {
    super(
        "object " + name + " is missing from " + location,
        "check the location. 'lodestone backup describe' shows what can still be restored; a second repository or an older version in the bucket may have the object");
    this.name = name;
  }

  /** The name of the missing object. */
  public String name() {
    return name;
  }
}
