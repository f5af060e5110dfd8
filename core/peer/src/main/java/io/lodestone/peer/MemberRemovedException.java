package io.lodestone.peer;

import java.io.IOException;

/** Thrown if another member reports that this one was removed from the cluster. */
final class MemberRemovedException extends IOException {
  private static final long serialVersionUID = 1L;

  MemberRemovedException(String by) {
    super(by + " says that this member was removed");
  }
}
