package io.lodestone.repository.deletions;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import java.util.List;
import java.util.stream.Collectors;

/** A request fits several deletions, so the person has to choose. Nothing was changed. */
public final class AmbiguousDeletionException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final transient List<Candidate> candidates;

  /**
   * One meaning of the request.
   *
   * @param at the point that names it for good, as {@code RecoveryTarget.parse} reads it
   */
  public record Candidate(Lineage lineage, String at, String description) {}

  public AmbiguousDeletionException(String message, List<Candidate> candidates) {
    super(
        message,
        candidates.stream()
            .map(one -> "'" + one.at + "' (" + one.description + ")")
            .collect(Collectors.joining("; ", "name one of these points: ", "")));
    this.candidates = List.copyOf(candidates);
  }

  /** Returns the meanings, the latest first. */
  public List<Candidate> candidates() {
    return candidates;
  }
}
