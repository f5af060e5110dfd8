package io.lodestone.api;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The kinds of {@link Harm} that a caller has accepted. Immutable. */
@NullMarked
public record Consent(Set<Harm.Kind> accepted) {
  /** The default of every operation. */
  public static final Consent NONE = new Consent(Set.of());

  public Consent {
    accepted = Set.copyOf(accepted);
  }

  public static Consent to(Harm.Kind... kinds) {
    return new Consent(Set.copyOf(List.of(kinds)));
  }

  /** Returns a consent that also covers this kind. */
  public Consent and(Harm.Kind kind) {
    return new Consent(
        Stream.concat(accepted.stream(), Stream.of(kind)).collect(Collectors.toSet()));
  }

  public boolean covers(Harm.Kind kind) {
    return accepted.contains(kind);
  }

  /**
   * Returns only if all these harms are accepted. An operation calls this before its first change.
   *
   * @throws HarmNotAcceptedException with the harms that are not
   */
  public void require(Collection<Harm> harms) {
    List<Harm> refused = harms.stream().filter(harm -> !covers(harm.kind())).toList();
    if (!refused.isEmpty()) {
      throw new HarmNotAcceptedException(refused);
    }
  }
}
