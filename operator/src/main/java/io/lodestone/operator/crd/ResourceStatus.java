package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** What the status of every resource has. */
public abstract class ResourceStatus {
  /** The condition that says whether a resource does, or has done, what it declares. */
  public static final String READY = "Ready";

  @JsonPropertyDescription("The generation of the spec that the operator has last acted on.")
  public long observedGeneration;

  @JsonPropertyDescription(
      "Ready says whether the resource does what it declares. If a condition is false, its message"
          + " names the cause and what to do.")
  public List<Condition> conditions = new ArrayList<>();

  /** A time as Kubernetes writes it: in UTC, to the second. */
  public static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
