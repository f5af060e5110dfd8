package io.lodestone.repository.divergence;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A member whose data differ from those of others. Immutable.
 *
 * @param id the member id, in hex
 */
public record DivergedMember(String id, String name, String endpoint) {
  /** For example {@code member m1 (https://10.0.0.1:2379)}. */
  public static String describe(List<DivergedMember> members) {
    return (members.size() == 1 ? "member " : "members ")
        + members.stream()
            .map(one -> one.name + " (" + one.endpoint + ")")
            .collect(Collectors.joining(", "));
  }
}
