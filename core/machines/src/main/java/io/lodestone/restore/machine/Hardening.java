package io.lodestone.restore.machine;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The options of systemd.exec(5) that confine a member, and mean the same on every machine. Those
 * that name paths, users or addresses are not among them. Immutable.
 *
 * @param options the values of each, in the order of their lines. An empty one counts too: it may
 *     reset the option, or leave a service no capabilities
 */
public record Hardening(Map<String, List<String>> options) {
  public static final Hardening NONE = new Hardening(Map.of());

  private static final Pattern NAMES =
      Pattern.compile(
          "Protect(System|Home|Hostname|Clock|Proc|ControlGroups|Kernel(Tunables|Modules|Logs))"
              + "|Private(Tmp|Devices|IPC|Mounts)"
              + "|Restrict(AddressFamilies|Namespaces|Realtime|SUIDSGID)"
              + "|SystemCall(Filter|ErrorNumber|Architectures)"
              + "|CapabilityBoundingSet|NoNewPrivileges|SecureBits|LockPersonality"
              + "|MemoryDenyWriteExecute|RemoveIPC|KeyringMode|DevicePolicy|UMask");

  /** Root writes the values into a unit, so each must stay on its line. */
  private static final Pattern ONE_LINE = Pattern.compile("[^\\\\\\r\\n]*");

  /** Leaves out all other options. */
  public Hardening {
    Map<String, List<String>> known = new TreeMap<>();
    options.forEach(
        (name, values) -> {
          if (NAMES.matcher(name).matches()
              && values.stream().allMatch(ONE_LINE.asMatchPredicate())) {
            known.put(name, List.copyOf(values));
          }
        });
    options = Map.copyOf(known);
  }

  public Hardening without(Predicate<String> name) {
    return new Hardening(Maps.filterKeys(options, name.negate()::test));
  }

  /** Returns the value of an option's last line; the empty string if it has none. */
  public String last(String name) {
    return options.getOrDefault(name, List.of()).stream().reduce("", (first, second) -> second);
  }
}
