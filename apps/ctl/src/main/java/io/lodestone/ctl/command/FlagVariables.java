package io.lodestone.ctl.command;

import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reads the {@code ETCDCTL_} variables that stand for flags. Messages name variables, and never
 * their values.
 */
final class FlagVariables {
  private static final Set<String> WITHOUT_FLAG =
      Set.of("ETCDCTL_API", "ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END");

  private FlagVariables() {}

  /** Adds the variables to the flags that were given. As in etcdctl, it is an error to set both. */
  static CtlFlags addTo(
      CtlFlags given,
      CommandPath path,
      Map<String, String> environment,
      Consumer<String> warnings) {
    Map<String, CtlFlag> flags =
        path.inheritedFlags().stream()
            .filter(flag -> !GlobalFlags.OURS.contains(flag))
            .collect(Collectors.toMap(CtlFlag::variable, flag -> flag));
    CtlFlags all = given;
    for (String name : new TreeSet<>(environment.keySet())) {
      CtlFlag flag = flags.get(name);
      if (flag == null) {
        if (name.startsWith("ETCDCTL_") && !WITHOUT_FLAG.contains(name)) {
          warnings.accept(name + " is no variable of this command");
        }
      } else if (given.has(flag)) {
        throw CtlFailure.failed(
            "conflicting environment variable: "
                + name
                + " and "
                + flag
                + " are both set; leave one out");
      } else if (!environment.get(name).isEmpty()) {
        try {
          all = all.with(flag, environment.get(name));
        } catch (IllegalArgumentException e) {
          warnings.accept(name + " is ignored: " + e.getMessage());
        }
      }
    }
    return all;
  }
}
