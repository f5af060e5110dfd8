package io.lodestone.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the codec with Jackson's mapper, by which earlier builds wrote and read the same. */
final class RecordCodecTest {
  private static final RecordCodec CODEC =
      new RecordCodec(
          Map.of(Instant.class, Instant::parse), Map.of(Entry.class, Map.of("size", "bytes")));

  private static final JsonMapper MAPPER =
      JsonMappers.withOptionalsAndTimes()
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .build();

  private enum Kind {
    BASE,
    SEGMENT
  }

  private record Part(int number, Optional<Kind> kind, String name) {
    Part {
      if (number < 0) {
        throw new IllegalArgumentException("part " + number);
      }
    }
  }

  private record Entry(
      @JsonProperty("bytes") long size,
      boolean released,
      double seconds,
      Instant at,
      Part first,
      List<Long> changed,
      Optional<List<Part>> parts) {}

  private record Boxes(
      Optional<Boolean> flag, Optional<Integer> count, Optional<Long> size, List<Double> ratios) {}

  @Test
  void readsEveryPrimitiveInOptionalsAndLists() throws IOException {
    Boxes boxes = new Boxes(Optional.of(true), Optional.of(3), Optional.of(4L), List.of(0.5));
    byte[] json = CODEC.write(boxes);

    assertThat(CODEC.read(Boxes.class, json, 0, json.length)).isEqualTo(boxes);
  }

  @Test
  void recordsAreWrittenAsByTheMapperAndReadBack() throws IOException {
    Random random = new Random(61);
    for (int i = 0; i < 500; i++) {
      Entry entry = entry(random);

      byte[] json = CODEC.write(entry);

      assertThat(json).as("%s", entry).isEqualTo(MAPPER.writeValueAsBytes(entry));
      assertThat(CODEC.read(Entry.class, json, 0, json.length)).isEqualTo(entry);
    }
  }

  @Test
  void damagedInputIsRefusedOrReadAsByTheMapper() throws IOException {
    Random random = new Random(62);
    byte[] letters = "{}[]\",:\\ -.e019tn\u0000\u00e9".getBytes(UTF_8);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] json = CODEC.write(entry(random));
      json[random.nextInt(json.length)] = letters[random.nextInt(letters.length)];
      Optional<Entry> read = readable(json, json.length);
      if (read.isPresent()) {
        assertThat(read).as(new String(json, UTF_8)).contains(MAPPER.readValue(json, Entry.class));
      } else {
        refused++;
      }
    }
    assertThat(refused).isBetween(2_500, 4_900);
  }

  @Test
  void everyTruncationIsRefused() {
    byte[] json = CODEC.write(entry(new Random(63)));
    for (int length = 0; length < json.length; length++) {
      assertThat(readable(json, length)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[]",
        "{}",
        "{'number':null}",
        "{'number':'1'}",
        "{'number':1.5}",
        "{'number':2147483648}",
        "{'number':-1}",
        "{'number':1,'number':2}",
        "{'number':1,'other':2}",
        "{'number':1,'name':2}",
        "{'number':1,'name':{}}",
        "{'number':1,'kind':'base'}",
        "{'number':1,'kind':0}",
        "{'number':1}{}"
      })
  void whatDoesNotFitTheRecordIsRefused(String json) {
    assertThatThrownBy(() -> part(json)).isInstanceOf(IOException.class);
  }

  @Test
  void aDocumentThatAnEditorHasSavedIsRead() throws IOException {
    assertThat(part("\ufeff{\r\n  'name': 'a',\r\n  'kind': null,\r\n  'number': 7\r\n}\r\n"))
        .isEqualTo(new Part(7, Optional.empty(), "a"));
  }

  @Test
  void aNullHasNoFieldAndIsReadBack() throws IOException {
    Part unnamed = new Part(1, Optional.empty(), null);

    assertThat(CODEC.write(unnamed)).asString(UTF_8).isEqualTo("{\"number\":1}");
    assertThat(part("{'number':1}")).isEqualTo(unnamed);
  }

  @Test
  void onlyTheGivenBytesAreRead() throws IOException {
    byte[] bytes = "x{\"number\":1,\"name\":\"\"}y".getBytes(UTF_8);

    assertThat(CODEC.read(Part.class, bytes, 1, bytes.length - 1).number()).isEqualTo(1);
  }

  @Test
  void aValueOfAnotherTypeIsNotWritten() {
    assertThatThrownBy(() -> CODEC.write(List.of(Map.of())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is not a record");
  }

  private static Part part(String json) throws IOException {
    byte[] bytes = json.replace('\'', '"').getBytes(UTF_8);
    return CODEC.read(Part.class, bytes, 0, bytes.length);
  }

  private static Optional<Entry> readable(byte[] json, int length) {
    try {
      return Optional.of(CODEC.read(Entry.class, json, 0, length));
    } catch (IOException refusal) {
      return Optional.empty();
    }
  }

  private static Entry entry(Random random) {
    List<Part> parts = Stream.generate(() -> randomPart(random)).limit(random.nextInt(3)).toList();
    int nanos = List.of(0, 120_000_000, 123_456_000, 123_456_789).get(random.nextInt(4));
    return new Entry(
        random.nextLong() >> random.nextInt(Long.SIZE),
        random.nextBoolean(),
        random.nextGaussian() * Math.pow(10, random.nextInt(24) - 12),
        Instant.ofEpochSecond(random.nextLong() >> (25 + random.nextInt(38)), nanos),
        randomPart(random),
        random.longs(random.nextInt(3)).boxed().toList(),
        random.nextBoolean() ? Optional.of(parts) : Optional.empty());
  }

  private static Part randomPart(Random random) {
    int[] letters = "a\"\\/\n\u0001\u007f\u00e9\u2028\ud83d\ude00".codePoints().toArray();
    int[] name = random.ints(random.nextInt(6), 0, letters.length).map(i -> letters[i]).toArray();
    return new Part(
        random.nextInt(Integer.MAX_VALUE),
        Stream.of(Kind.values()).skip(random.nextInt(3)).findFirst(),
        new String(name, 0, name.length));
  }
}
