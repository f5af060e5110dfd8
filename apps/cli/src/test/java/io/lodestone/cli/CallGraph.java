package io.lodestone.cli;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Searches the code that a method can reach, by rapid type analysis: a call on an interface reaches
 * the implementations that the reached code creates. A lambda counts as part of the method around
 * it. An object that was made before the search began is followed only by its declared type.
 */
final class CallGraph {
  private final Predicate<JavaCodeUnitAccess<?>> wanted;
  private final Set<String> skipped;
  private final Map<JavaCodeUnit, JavaCodeUnit> callers = new HashMap<>();
  private final Deque<JavaCodeUnit> open = new ArrayDeque<>();
  private final Set<JavaClass> created = new HashSet<>();

  /** Implementations that are reached once their class is created, each with a caller. */
  private final Map<JavaClass, Map<JavaCodeUnit, JavaCodeUnit>> waiting = new HashMap<>();

  private CallGraph(Predicate<JavaCodeUnitAccess<?>> wanted, Set<String> skipped) {
    this.wanted = wanted;
    this.skipped = skipped;
  }

  /**
   * Returns a chain of calls from {@code start} to a wanted call, if there is one.
   *
   * @param skipped methods that are not entered, as {@code Class.method}
   */
  static Optional<String> chain(
      JavaCodeUnit start, Predicate<JavaCodeUnitAccess<?>> wanted, Set<String> skipped) {
    return new CallGraph(wanted, skipped).search(start);
  }

  private Optional<String> search(JavaCodeUnit start) {
    created.add(start.getOwner());
    reach(start, start);
    while (!open.isEmpty()) {
      JavaCodeUnit unit = open.remove();
      for (JavaCodeUnitAccess<?> call : callsOf(unit)) {
        if (wanted.test(call)) {
          return Optional.of(chainTo(unit) + " > " + call.getName());
        }
        if (call.getTargetOwner().getName().startsWith("io.lodestone.")) {
          follow(call, unit);
        }
      }
    }
    return Optional.empty();
  }

  private static List<JavaCodeUnitAccess<?>> callsOf(JavaCodeUnit unit) {
    return Stream.<JavaCodeUnitAccess<?>>concat(
            unit.getCallsFromSelf().stream(), unit.getCodeUnitReferencesFromSelf().stream())
        .toList();
  }

  private void follow(JavaCodeUnitAccess<?> call, JavaCodeUnit caller) {
    JavaClass owner = call.getTargetOwner();
    call.getTarget().resolveMember().ifPresent(target -> reach(target, caller));
    if (call.getName().equals("<init>")) {
      create(owner, caller);
      return;
    }
    for (JavaClass below : owner.getAllSubclasses()) {
      for (JavaMethod method : below.getMethods()) {
        if (method.getName().equals(call.getName())
            && method.getParameters().size() == call.getTarget().getParameterTypes().size()) {
          if (created.contains(below)) {
            reach(method, caller);
          } else {
            waiting.computeIfAbsent(below, any -> new HashMap<>()).putIfAbsent(method, caller);
          }
        }
      }
    }
  }

  private void create(JavaClass type, JavaCodeUnit caller) {
    if (!created.add(type)) {
      return;
    }
    waiting.getOrDefault(type, Map.of()).forEach(this::reach);
    // An executor calls this, where the search does not follow.
    if (type.isAssignableTo(Runnable.class)) {
      type.tryGetMethod("run").ifPresent(run -> reach(run, caller));
    }
  }

  private void reach(JavaCodeUnit unit, JavaCodeUnit caller) {
    if (!skipped.contains(name(unit)) && callers.putIfAbsent(unit, caller) == null) {
      open.add(unit);
    }
  }

  private static String name(JavaCodeUnit unit) {
    return unit.getOwner().getSimpleName() + "." + unit.getName();
  }

  private String chainTo(JavaCodeUnit last) {
    List<String> names = new ArrayList<>();
    for (JavaCodeUnit unit = last; ; unit = callers.get(unit)) {
      names.add(0, name(unit));
      if (callers.get(unit).equals(unit)) {
        return String.join(" > ", names);
      }
    }
  }
}
