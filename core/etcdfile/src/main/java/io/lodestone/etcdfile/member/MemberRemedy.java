package io.lodestone.etcdfile.member;

import io.lodestone.api.Remedy;
import org.jspecify.annotations.NullMarked;

/** What the hints about a member's data directory advise. */
@NullMarked
public enum MemberRemedy implements Remedy {
  /** Name the directory in which the member had its log. */
  NAME_WAL_DIRECTORY
}
