package io.lodestone.api;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** An operation has refused to act, because its {@link Consent} does not cover these harms. */
@NullMarked
public final class HarmNotAcceptedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final List<Harm> harms;

  HarmNotAcceptedException(List<Harm> harms) {
    super(
        harms.stream().map(Harm::description).collect(Collectors.joining("; ")),
        harms.stream().map(Harm::alternative).distinct().collect(Collectors.joining("; ")));
    this.harms = List.copyOf(harms);
  }

  public List<Harm> harms() {
    return harms;
  }

  @Override
  public List<Remedy> remedies() {
    return harms.stream().flatMap(harm -> harm.remedies().stream()).distinct().toList();
  }
}
