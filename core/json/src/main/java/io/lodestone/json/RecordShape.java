package io.lodestone.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The components of a record class as JSON fields, and its canonical constructor. Immutable. */
final class RecordShape {
  private final List<Field> fields = new ArrayList<>();
  private final Constructor<?> constructor;

  /** A component, with its name in JSON. */
  record Field(String name, Type type, java.lang.reflect.Field storage) {
    /** Empty for a null, and for an empty {@code Optional}; else the value without its wrapper. */
    Optional<?> valueIn(Object record) {
      try {
        Object value = storage.get(record);
        return value instanceof Optional<?> optional ? optional : Optional.ofNullable(value);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(storage + " was made accessible", e);
      }
    }
  }

  /**
   * @param fieldNames the names in JSON of those components that have another one there
   */
  RecordShape(Class<?> record, Map<String, String> fieldNames) {
    if (!record.isRecord()) {
      throw new IllegalArgumentException(record.getName() + " is not a record");
    }
    RecordComponent[] components = record.getRecordComponents();
    Class<?>[] parameters = new Class<?>[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        String name = components[i].getName();
        // Unlike an accessor, a field is read without a class that the JVM has to generate.
        java.lang.reflect.Field storage = record.getDeclaredField(name);
        storage.setAccessible(true);
        fields.add(
            new Field(fieldNames.getOrDefault(name, name), storage.getGenericType(), storage));
        parameters[i] = storage.getType();
      }
      constructor = record.getDeclaredConstructor(parameters);
    } catch (NoSuchFieldException | NoSuchMethodException e) {
      throw new IllegalStateException("every record has its fields and their constructor", e);
    }
    constructor.setAccessible(true);
  }

  List<Field> fields() {
    return fields;
  }

  /** The position of a field among the components; -1 if there is none of that name. */
  int indexOf(String fieldName) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).name().equals(fieldName)) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Calls the constructor, with an empty {@code Optional} for each one that is null.
   *
   * @throws IllegalArgumentException if a primitive is null, or if the constructor throws
   */
  Object construct(@Nullable Object[] values) {
    for (int i = 0; i < values.length; i++) {
      Class<?> type = fields.get(i).storage().getType();
      if (values[i] == null && type.isPrimitive()) {
        throw new IllegalArgumentException("the field " + fields.get(i).name() + " is missing");
      }
      if (values[i] == null && type == Optional.class) {
        values[i] = Optional.empty();
      }
    }
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalArgumentException("the constructor refuses these values", e.getCause());
    } catch (InstantiationException | IllegalAccessException e) {
      throw new IllegalStateException(constructor + " was made accessible", e);
    }
  }
}
