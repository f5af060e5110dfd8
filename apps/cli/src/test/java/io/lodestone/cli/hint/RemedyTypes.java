package io.lodestone.cli.hint;

import com.google.common.reflect.ClassPath;
import io.lodestone.api.Remedy;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the types of remedies on the class path. */
@NullMarked
public final class RemedyTypes {
  private RemedyTypes() {}

  public static List<Class<? extends Remedy>> all() throws IOException {
    return ClassPath.from(RemedyTypes.class.getClassLoader()).getAllClasses().stream()
        .filter(found -> found.getName().startsWith("io.lodestone."))
        .map(ClassPath.ClassInfo::load)
        .filter(type -> Remedy.class.isAssignableFrom(type) && !type.isInterface())
        .<Class<? extends Remedy>>map(type -> type.asSubclass(Remedy.class))
        .toList();
  }
}
