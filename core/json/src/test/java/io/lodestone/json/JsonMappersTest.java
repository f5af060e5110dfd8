package io.lodestone.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JsonMappersTest {
  record Event(Instant at, Optional<String> user) {}

  @Test
  void instantsAndOptionalsAreWrittenAsTextAndReadBack() throws IOException {
    JsonMapper mapper = JsonMappers.withOptionalsAndTimes().build();
    Event event = new Event(Instant.parse("2026-01-02T03:04:05.006Z"), Optional.of("root"));

    String json = mapper.writeValueAsString(event);

    assertThat(json).isEqualTo("{\"at\":\"2026-01-02T03:04:05.006Z\",\"user\":\"root\"}");
    assertThat(mapper.readValue(json, Event.class)).isEqualTo(event);
  }

  @Test
  void inputBeyondTheNestingLimitIsRefused() throws IOException {
    JsonMapper mapper = JsonMappers.withNestingLimit(2).build();

    assertThat(mapper.readTree("[[1]]").toString()).isEqualTo("[[1]]");
    assertThatThrownBy(() -> mapper.readTree("[[[1]]]"))
        .isInstanceOf(StreamConstraintsException.class);
  }
}
