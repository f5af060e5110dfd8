package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A status that tells of the present, and so must show its age when no operator renews it. */
public abstract class RenewedStatus extends ResourceStatus {
  private static final Duration RENEWAL = Duration.ofSeconds(30);

  @JsonPropertyDescription(
      "When an operator last confirmed this status. It does so at least once a minute, except for a"
          + " migration that is over.")
  public Optional<String> observedTime = Optional.empty();

  /** Confirms the status, but not so often that every step would have to store it. */
  public void renew(Instant now) {
    if (observedTime.filter(time -> Instant.parse(time).plus(RENEWAL).isAfter(now)).isEmpty()) {
      observedTime = Optional.of(time(now));
    }
  }
}
