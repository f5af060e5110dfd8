package io.lodestone.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;

/**
 * Makes Jackson's mappers. Each call returns a new one, since mappers are mutable. A class that
 * owns a format adds that format's rules to a builder, such as whether unknown fields are refused.
 */
public final class JsonMappers {
  private JsonMappers() {}

  /** Returns a mapper with Jackson's defaults, for trees, maps and records of texts and numbers. */
  public static JsonMapper plain() {
    return builder().build();
  }

  /** Returns a builder with Jackson's defaults. */
  public static JsonMapper.Builder builder() {
    return JsonMapper.builder();
  }

  /** Returns a builder whose mapper also converts {@code Optional}. */
  public static JsonMapper.Builder withOptionals() {
    return builder().addModule(new Jdk8Module());
  }

  /**
   * Returns a builder whose mapper also converts {@code Optional}, and instants as ISO 8601 text.
   */
  public static JsonMapper.Builder withOptionalsAndTimes() {
    return withOptionals()
        .addModule(new JavaTimeModule())
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
  }

  /** Returns a builder whose mapper refuses input that is nested deeper than {@code levels}. */
  public static JsonMapper.Builder withNestingLimit(int levels) {
    StreamReadConstraints limit = StreamReadConstraints.builder().maxNestingDepth(levels).build();
    return JsonMapper.builder(JsonFactory.builder().streamReadConstraints(limit).build());
  }
}
