package io.lodestone.ctl.output;

import com.google.common.base.CaseFormat;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes JSON as Go's {@code encoding/json} does for etcd's generated structs, which is not
 * protobuf's JSON: fields keep their names and are left out if empty, integers and enums are
 * numbers. Values are maps, lists, messages, strings, bytes, numbers, booleans and {@link #NULL}.
 */
public final class GoJson {
  public static final Object NULL = NullValue.NULL_VALUE;

  private static final String CONTROLS = "\b\f\n\r\t\\\"";
  private static final String CONTROL_NAMES = "bfnrt\\\"";

  /** Go escapes these for the sake of HTML and JavaScript. */
  private static final String UNSAFE_IN_HTML = "<>&\u2028\u2029";

  private GoJson() {}

  /** An object of names and values in turn, to which more can be added. */
  public static Map<String, Object> object(Object... namesAndValues) {
    return with(Map.of(), namesAndValues);
  }

  /** The fields of {@code message}, followed by more names and values. */
  public static Map<String, Object> extend(Message message, Object... namesAndValues) {
    return with(fields(message), namesAndValues);
  }

  private static Map<String, Object> with(Map<String, Object> first, Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>(first);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return object;
  }

  /** The list, or null if it is empty, as Go writes a slice to which nothing was added. */
  public static Object nullIfEmpty(List<?> list) {
    return list.isEmpty() ? NULL : list;
  }

  private static Map<String, Object> fields(Message message) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()
          ? message.getRepeatedFieldCount(field) == 0
          : !message.hasField(field)) {
        continue;
      }
      Object value = unsigned(field, message.getField(field));
      if (field.getContainingOneof() == null) {
        object.put(field.getName(), value);
      } else {
        String union =
            CaseFormat.LOWER_UNDERSCORE.to(
                CaseFormat.UPPER_CAMEL, field.getContainingOneof().getName());
        object.put(union, Map.of(field.getName(), value));
      }
    }
    return object;
  }

  private static Object unsigned(FieldDescriptor field, Object value) {
    if (value instanceof Long bits && field.getType() == FieldDescriptor.Type.UINT64) {
      return UnsignedLong.fromLongBits(bits);
    }
    if (value instanceof Integer bits && field.getType() == FieldDescriptor.Type.UINT32) {
      return Integer.toUnsignedLong(bits);
    }
    return value;
  }

  static void write(Object value, CtlOutput out) {
    if (value instanceof Message message) {
      write(fields(message), out);
    } else if (value instanceof Map<?, ?> object) {
      writeAll("{", object.entrySet(), "}", out);
    } else if (value instanceof Map.Entry<?, ?> field) {
      out.text(quote(field.getKey().toString()) + ":");
      write(field.getValue(), out);
    } else if (value instanceof List<?> list) {
      writeAll("[", list, "]", out);
    } else {
      out.text(scalar(value));
    }
  }

  private static void writeAll(String opening, Collection<?> items, String closing, CtlOutput out) {
    out.text(opening);
    String separator = "";
    for (Object item : items) {
      out.text(separator);
      write(item, out);
      separator = ",";
    }
    out.text(closing);
  }

  private static String scalar(Object value) {
    if (value instanceof ByteString bytes) {
      return '"' + Base64.getEncoder().encodeToString(bytes.toByteArray()) + '"';
    }
    if (value instanceof String text) {
      return quote(text);
    }
    if (value instanceof EnumValueDescriptor constant) {
      return Integer.toString(constant.getNumber());
    }
    return value.equals(NULL) ? "null" : value.toString();
  }

  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (CONTROLS.indexOf(letter) >= 0) {
        quoted.append('\\').append(CONTROL_NAMES.charAt(CONTROLS.indexOf(letter)));
      } else if (letter < ' ' || UNSAFE_IN_HTML.indexOf(letter) >= 0) {
        quoted.append("\\u").append(HexFormat.of().toHexDigits(letter));
      } else {
        quoted.append(letter);
      }
    }
    return quoted.append('"').toString();
  }
}
