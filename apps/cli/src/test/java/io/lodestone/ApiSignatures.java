package io.lodestone;

import com.google.common.reflect.TypeToken;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes what programs can do with a type, as lines of which a compatible change removes none.
 */
final class ApiSignatures {
  private ApiSignatures() {}

  static Set<String> of(Class<?> type) {
    Set<String> lines = new TreeSet<>();
    lines.add(type.isInterface() ? "interface" : "class");
    for (Class<?> above : TypeToken.of(type).getTypes().rawTypes()) {
      if (above != type
          && Modifier.isPublic(above.getModifiers())
          && above != Object.class
          && !above.isAssignableFrom(Enum.class)) {
        lines.add("is " + above.getName());
      }
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      lines.add("new" + parametersAndExceptions(constructor));
    }
    for (Field field : type.getFields()) {
      lines.add(name(field) + ": " + field.getGenericType().getTypeName());
    }
    Stream.of(type.getMethods())
        .filter(ApiSignatures::isOurs)
        .forEach(
            method ->
                lines.add(
                    name(method)
                        + parametersAndExceptions(method)
                        + ": "
                        + method.getGenericReturnType().getTypeName()));
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      // All in one line, since a further abstract method breaks every implementation.
      lines.add(
          "subtypes implement "
              + Stream.of(type.getMethods())
                  .filter(method -> Modifier.isAbstract(method.getModifiers()))
                  .map(Method::getName)
                  .sorted()
                  .toList());
    }
    return lines;
  }

  private static boolean isOurs(Method method) {
    return !method.isSynthetic()
        && method.getDeclaringClass().getName().startsWith("io.lodestone.")
        && !Set.of("equals", "hashCode", "toString").contains(method.getName());
  }

  private static String name(Member member) {
    return (Modifier.isStatic(member.getModifiers()) ? "static " : "") + member.getName();
  }

  private static String parametersAndExceptions(Executable code) {
    String thrown = names(code.getGenericExceptionTypes());
    return "("
        + names(code.getGenericParameterTypes())
        + ")"
        + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String names(Type[] types) {
    return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
  }
}
