package io.lodestone.console.web;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.console.text.Formats;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.chain.Lineage;
import java.io.IOException;
import java.util.function.Function;

/**
 * Writes records as the API's JSON: keys as commands print them, constants in lower case.
 * Stateless.
 */
final class ApiJson {
  private static final ObjectMapper MAPPER =
      JsonMappers.withOptionalsAndTimes()
          .addModule(texts())
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .build();

  private ApiJson() {}

  /** One line of JSON. */
  static String of(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("records of texts and numbers can be written", e);
    }
  }

  private static SimpleModule texts() {
    return new SimpleModule()
        .addSerializer(ByteString.class, asText(KeyText::of))
        .addSerializer(Lineage.class, asText(Lineage::toString))
        .addSerializer(Enum.class, asText(Formats::token));
  }

  private static <T> JsonSerializer<T> asText(Function<T, String> text) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        out.writeString(text.apply(value));
      }
    };
  }
}
