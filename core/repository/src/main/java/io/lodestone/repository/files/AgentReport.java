package io.lodestone.repository.files;

import io.lodestone.api.BuildInfo;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What an agent last said about its work for one cluster. Immutable.
 *
 * @param member the name of the voter on its machine
 * @param started when its process started, by its machine's clock
 * @param keyId the key with which it encrypts
 * @param settings those that all agents of a cluster should share; they have no secrets
 * @param failure why its state is {@link State#FAILING}
 */
@NullMarked
public record AgentReport(
    String host,
    Optional<String> member,
    BuildInfo build,
    Instant started,
    Optional<Long> keyId,
    List<Setting> settings,
    State state,
    Optional<String> failure,
    Instant at) {

  /** What an agent does for a cluster. */
  public enum State {
    WRITING,
    STANDBY,
    FAILING,
    STOPPED
  }

  /** A setting, as a text that is only compared. */
  public record Setting(String name, String value) {}

  public AgentReport {
    List.of(host, build, started, state, at).forEach(Objects::requireNonNull);
    settings = List.copyOf(settings);
  }

  /** Whether it writes the backup, or is ready to take over. */
  public boolean works() {
    return state == State.WRITING || state == State.STANDBY;
  }
}
