package io.lodestone.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to and from JSON objects, with Jackson's parser and generator but without a
 * mapper. It is for stored formats that short commands read: a mapper would load 820 more classes,
 * and add 0.19 s of processor time to a backup or restore of about a second. Thread-safe.
 *
 * <p>A component is a {@code String}, {@code boolean}, {@code int}, {@code long}, {@code double},
 * enum, record or text type, or a {@code List} or {@code Optional} of one. An empty {@code
 * Optional} and a null have no field. Reading is strict: it refuses unknown and repeated fields,
 * values of another type, a missing primitive, and anything after the object. Any other missing
 * component is null, which the record's constructor may refuse.
 */
public final class RecordCodec {
  private static final Map<Type, Class<?>> PRIMITIVES =
      Map.of(
          Boolean.class, boolean.class,
          Integer.class, int.class,
          Long.class, long.class,
          Double.class, double.class);

  private final JsonFactory factory = new JsonFactory();
  private final Map<Class<?>, RecordShape> shapes = new ConcurrentHashMap<>();
  private final Map<Class<?>, Function<String, ?>> textTypes;
  private final Map<Class<?>, Map<String, String>> fieldNames;

  /**
   * @param textTypes the types that are written by their {@code toString}, each with its parser
   * @param fieldNames for a record, the names of those fields that differ from their components'
   */
  public RecordCodec(
      Map<Class<?>, Function<String, ?>> textTypes, Map<Class<?>, Map<String, String>> fieldNames) {
    this.textTypes = Map.copyOf(textTypes);
    this.fieldNames = Map.copyOf(fieldNames);
  }

  /**
   * Returns one line of JSON in UTF-8, with the fields in the order of the components.
   *
   * @throws IllegalArgumentException if the document has a value of another type
   */
  public byte[] write(Object document) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = factory.createGenerator(bytes)) {
      write(document, out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a " + document.getClass().getName(), e);
    }
    return bytes.toByteArray();
  }

  private void write(Object value, JsonGenerator out) throws IOException {
    if (value instanceof String || textTypes.containsKey(value.getClass())) {
      out.writeString(value.toString());
    } else if (value instanceof Long || value instanceof Integer) {
      out.writeNumber(((Number) value).longValue());
    } else if (value instanceof Double number) {
      out.writeNumber(number);
    } else if (value instanceof Boolean yes) {
      out.writeBoolean(yes);
    } else if (value instanceof Enum<?> constant) {
      out.writeString(constant.name());
    } else if (value instanceof List<?> items) {
      out.writeStartArray();
      for (Object item : items) {
        write(item, out);
      }
      out.writeEndArray();
    } else {
      writeRecord(value, out);
    }
  }

  private void writeRecord(Object record, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (RecordShape.Field field : shapeOf(record.getClass()).fields()) {
      Optional<?> value = field.valueIn(record);
      if (value.isPresent()) {
        out.writeFieldName(field.name());
        write(value.get(), out);
      }
    }
    out.writeEndObject();
  }

  /**
   * Reads the bytes [from, to).
   *
   * @throws IOException if they are not such a record, or if a constructor or parser refuses them
   */
  public <T> T read(Class<T> type, byte[] bytes, int from, int to) throws IOException {
    try (JsonParser in = factory.createParser(bytes, from, to - from)) {
      in.nextToken();
      T document = type.cast(read(type, in));
      require(in.nextToken() == null, "the end", in);
      return document;
    }
  }

  /** Reads from the value's first token, and stops at its last. */
  private Object read(Type type, JsonParser in) throws IOException {
    if (type instanceof ParameterizedType generic) {
      Type element = generic.getActualTypeArguments()[0];
      return generic.getRawType() == Optional.class
          ? Optional.of(read(element, in))
          : readList(element, in);
    }
    Class<?> plain = PRIMITIVES.getOrDefault(type, (Class<?>) type);
    if (plain.isPrimitive()) {
      return readPrimitive(plain, in);
    }
    try {
      return plain.isRecord() && !textTypes.containsKey(plain)
          ? readRecord(shapeOf(plain), in)
          : readText(plain, in);
    } catch (RuntimeException e) {
      throw new JsonParseException(in, "invalid " + plain.getSimpleName(), e);
    }
  }

  private static Object readPrimitive(Class<?> type, JsonParser in) throws IOException {
    if (type == boolean.class) {
      return in.getBooleanValue();
    }
    if (type == double.class) {
      return in.getDoubleValue();
    }
    require(in.hasToken(JsonToken.VALUE_NUMBER_INT), "a whole number", in);
    if (type == int.class) {
      return in.getIntValue();
    }
    return in.getLongValue();
  }

  private Object readText(Class<?> type, JsonParser in) throws IOException {
    require(in.hasToken(JsonToken.VALUE_STRING), "a string", in);
    String text = in.getText();
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        if (((Enum<?>) constant).name().equals(text)) {
          return constant;
        }
      }
      throw new JsonParseException(in, "unknown " + type.getSimpleName());
    }
    Function<String, ?> parser = textTypes.get(type);
    return parser == null ? text : parser.apply(text);
  }

  private List<Object> readList(Type element, JsonParser in) throws IOException {
    require(in.isExpectedStartArrayToken(), "an array", in);
    List<Object> items = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      items.add(read(element, in));
    }
    return items;
  }

  private Object readRecord(RecordShape shape, JsonParser in) throws IOException {
    require(in.isExpectedStartObjectToken(), "an object", in);
    @Nullable Object[] values = new Object[shape.fields().size()];
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      int index = shape.indexOf(name);
      require(index >= 0 && values[index] == null, "a known field that is not repeated", in);
      if (in.nextToken() != JsonToken.VALUE_NULL) {
        values[index] = read(shape.fields().get(index).type(), in);
      }
    }
    return shape.construct(values);
  }

  private static void require(boolean found, String expected, JsonParser in) throws IOException {
    if (!found) {
      throw new JsonParseException(in, "expected " + expected);
    }
  }

  private RecordShape shapeOf(Class<?> type) {
    return shapes.computeIfAbsent(
        type, record -> new RecordShape(record, fieldNames.getOrDefault(record, Map.of())));
  }
}
