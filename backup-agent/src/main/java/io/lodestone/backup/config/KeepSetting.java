package io.lodestone.backup.config;

import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.retention.UnsafeRetentionException;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster's setting {@code keep}. An unsafe rule suspends the whole policy, so nothing expires.
 * Unlike other mistakes, it does not stop the backup. Immutable.
 *
 * @param policy empty if there is none, or if it is suspended
 * @param suspension present if a rule is unsafe
 */
@NullMarked
public record KeepSetting(Optional<RetentionPolicy> policy, Optional<Suspension> suspension) {
  private static final KeepSetting NONE = new KeepSetting(Optional.empty(), Optional.empty());

  /** Why nothing expires, and how to correct the rule. */
  public record Suspension(String text, String hint) {}

  static KeepSetting read(SettingsGroup group) {
    return group.values(ClusterSetting.KEEP.key(), KeepSetting::parse).stream()
        .reduce(KeepSetting::and)
        .orElse(NONE);
  }

  private static KeepSetting parse(String rules) {
    try {
      return new KeepSetting(Optional.of(RetentionPolicy.parse(rules)), Optional.empty());
    } catch (UnsafeRetentionException e) {
      String text = "nothing expires until 'keep' is corrected: " + e.getMessage();
      return new KeepSetting(Optional.empty(), Optional.of(new Suspension(text, e.hint())));
    }
  }

  private KeepSetting and(KeepSetting other) {
    return new KeepSetting(
        policy.flatMap(own -> other.policy.map(own::and)), suspension.or(other::suspension));
  }

  /** Fails if the policy is suspended. */
  public void requireSafe() {
    if (suspension.isPresent()) {
      throw new InvalidConfigException(suspension.get().text(), suspension.get().hint());
    }
  }
}
