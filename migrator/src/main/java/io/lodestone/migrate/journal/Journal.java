package io.lodestone.migrate.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Stores the events of one migration in a file. Each event is one line: the CRC-32C of the JSON in
 * eight hex digits, a blank, and a JSON object. Confined to one thread.
 */
public final class Journal implements AutoCloseable {
  /** The format that this build writes. */
  static final String VERSION = "1";

  private static final int CHECKSUM_DIGITS = 8;
  private static final int SECTOR_BYTES = 512;

  /** In a line that follows unsynced ones: the length of the file at its last sync. */
  private static final String SYNCED = "syncedBytes";

  private static final ObjectMapper JSON = JsonMappers.plain();
  private static final TypeReference<LinkedHashMap<String, String>> OBJECT =
      new TypeReference<>() {};

  /**
   * The beginning of a line. Zeros may follow: a file system can have them where data was not
   * written before a crash.
   */
  private static final Pattern TORN_LINE =
      Pattern.compile("([0-9a-f]{0,8}|[0-9a-f]{8} (\\{[^\\x00-\\x1f]*)?)\\x00*");

  private static final Pattern ZEROS = Pattern.compile("\\x00+");
  private static final Pattern LINE = Pattern.compile("([^\\x00\\n]+)\\n");
  private static final Pattern SYNCED_AT_END =
      Pattern.compile("\"" + SYNCED + "\":\"(\\d{1,18})\"}$");

  private final JournalFile file;
  private final InstantSource clock;
  private final List<JournalEntry> entries;

  /** The newest entries, which the disk has refused so far. */
  private final Deque<JournalEntry> unwritten = new ArrayDeque<>();

  private MigrationState state;
  private Position position;

  private Journal(JournalFile file, InstantSource clock, List<JournalEntry> entries) {
    this.file = file;
    this.clock = clock;
    this.entries = entries;
    this.state = MigrationState.of(entries);
    this.position = Position.of(entries);
  }

  /** Opens the journal in {@code file}, which need not exist, to be continued. */
  public static Journal open(Path file, InstantSource clock) throws IOException {
    Content content = Content.of(file);
    return new Journal(new JournalFile(file, content.bytes()), clock, content.entries());
  }

  /** The first entry of a journal; {@code source} is the id of the cluster that is moved. */
  public static JournalEntry beginning(Instant at, String source) {
    return new JournalEntry(at, Event.BEGUN, Map.of("version", VERSION, "source", source));
  }

  /** Writes a whole journal, which must not be open. After a crash it is complete or absent. */
  public static void replace(Path file, List<JournalEntry> entries) throws IOException {
    DurableFiles.replace(
        file,
        entries.stream()
            .map(entry -> new String(line(entry, OptionalLong.empty()), StandardCharsets.UTF_8))
            .collect(Collectors.joining()));
  }

  /** The entries in {@code file}; none if it does not exist. A torn end is left out. */
  public static List<JournalEntry> read(Path file) throws IOException {
    return List.copyOf(Content.of(file).entries());
  }

  public MigrationState state() {
    return state;
  }

  public Position position() {
    return position;
  }

  /** The newest entry of this type. */
  public Optional<JournalEntry> last(Event event) {
    return entries.stream().filter(entry -> entry.event() == event).reduce((older, newer) -> newer);
  }

  public List<JournalEntry> entries() {
    return List.copyOf(entries);
  }

  /** Begins a journal; {@code source} is the id of the cluster that is moved. */
  public void begin(String source) throws IOException {
    record(Event.BEGUN, beginning(clock.instant(), source).facts());
  }

  /** Adds an entry. When this returns, it is on disk; if this fails, it was not added. */
  public void record(Event event, Map<String, String> facts) throws IOException {
    add(new JournalEntry(clock.instant(), event, facts), /* sync= */ true);
  }

  /** Adds an entry that may be lost in a power loss, but not if the process dies. */
  public void note(Event event, Map<String, String> facts) throws IOException {
    add(new JournalEntry(clock.instant(), event, facts), /* sync= */ false);
  }

  private void add(JournalEntry entry, boolean sync) throws IOException {
    flush();
    file.append(line(entry, file.syncedLength()), sync);
    remember(entry);
  }

  /** Adds an entry that the disk has refused. It is written before any later one. */
  public void defer(Event event, Map<String, String> facts) {
    JournalEntry entry = new JournalEntry(clock.instant(), event, facts);
    unwritten.add(entry);
    remember(entry);
  }

  private void remember(JournalEntry entry) {
    entries.add(entry);
    state = state.after(entry);
    position = position.after(entry);
  }

  /** Writes the deferred entries. When this returns, they are on disk. */
  public void flush() throws IOException {
    while (!unwritten.isEmpty()) {
      file.append(line(unwritten.element(), file.syncedLength()), /* sync= */ true);
      unwritten.remove();
    }
  }

  /** Sets some space aside, so that entries can be added when the disk is full. */
  public void reserveSpace() {
    file.reserveSpace();
  }

  public void releaseSpace() throws IOException {
    file.releaseSpace();
  }

  /** Whether its file was deleted or replaced, so that no other process sees its entries. */
  public boolean isLost() {
    return file.isLost();
  }

  /** Makes a line and drops it, so that the code is compiled. May be called from any thread. */
  public static void warmUp() {
    byte[] unused =
        line(new JournalEntry(Instant.now(), Event.PROVED, Map.of("", "")), OptionalLong.of(0));
  }

  private static byte[] line(JournalEntry entry, OptionalLong synced) {
    Map<String, String> object = new LinkedHashMap<>();
    object.put("at", entry.at().toString());
    object.put("event", entry.event().name());
    object.putAll(entry.facts());
    synced.ifPresent(bytes -> object.put(SYNCED, Long.toString(bytes)));
    try {
      String json = JSON.writeValueAsString(object);
      String checksum = checksum(json.getBytes(StandardCharsets.UTF_8));
      return (checksum + " " + json + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("an entry has only plain strings", e);
    }
  }

  private static String checksum(byte[] json) {
    CRC32C crc = new CRC32C();
    crc.update(json);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /**
   * The content of a journal.
   *
   * @param bytes the length of its complete lines
   */
  private record Content(List<JournalEntry> entries, long bytes) {
    static Content of(Path file) throws IOException {
      List<JournalEntry> entries = new ArrayList<>();
      if (!Files.exists(file)) {
        return new Content(entries, 0);
      }
      // One character for each byte, so that positions in the text are those in the file.
      String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
      int start = 0;
      for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
        if (isTornWithHole(text, start, end)) {
          return new Content(entries, start);
        }
        int number = entries.size() + 1;
        JournalEntry entry = entry(file, number, text.substring(start, end));
        entries.add(entry);
        requireKnownVersion(file, entries.get(0));
        requireDetails(file, number, entry);
        start = end + 1;
      }
      if (!isTornWithHole(text, start, text.length())) {
        requireTorn(file, entries.size() + 1, text.substring(start));
      }
      return new Content(entries, start);
    }

    /**
     * Whether the line in {@code [start, end)} has a sector that was never written, while later
     * ones were. That is a torn write only if each complete line behind it was written before the
     * line at {@code start} was synced.
     */
    private static boolean isTornWithHole(String text, int start, int end) {
      Matcher zeros = ZEROS.matcher(text).region(start, end);
      return zeros.find()
          && (zeros.start() == start || zeros.start() % SECTOR_BYTES == 0)
          && zeros.end() % SECTOR_BYTES == 0
          && TORN_LINE.matcher(text).region(start, zeros.start()).matches()
          && LINE.matcher(text)
              .region(zeros.end(), text.length())
              .results()
              .map(line -> line.group(1))
              .filter(Content::isComplete)
              .allMatch(line -> syncedBytes(line).orElse(Long.MAX_VALUE) <= start);
    }

    /** Empty if all before the line was synced. */
    private static OptionalLong syncedBytes(String line) {
      Matcher synced = SYNCED_AT_END.matcher(line);
      return synced.find()
          ? OptionalLong.of(Long.parseLong(synced.group(1)))
          : OptionalLong.empty();
    }

    private static JournalEntry entry(Path file, int number, String line) {
      if (!isComplete(line)) {
        throw damaged(file, number, null);
      }
      try {
        LinkedHashMap<String, String> object =
            JSON.readValue(new String(json(line), StandardCharsets.UTF_8), OBJECT);
        if (object == null || object.containsValue(null) || !object.containsKey("at")) {
          throw damaged(file, number, null);
        }
        requireKnownNames(file, number, object);
        Instant at = Instant.parse(object.remove("at"));
        String event = object.remove("event");
        object.remove(SYNCED);
        return new JournalEntry(at, Event.valueOf(String.valueOf(event)), object);
      } catch (JsonProcessingException | DateTimeException | IllegalArgumentException e) {
        throw damaged(file, number, e);
      }
    }

    /** Whether {@code line}, without its line feed, has the checksum that it begins with. */
    private static boolean isComplete(String line) {
      return line.startsWith(checksum(json(line)) + " ");
    }

    private static byte[] json(String line) {
      return line.substring(Math.min(line.length(), CHECKSUM_DIGITS + 1))
          .getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Fails unless {@code rest}, which no line feed follows, is what a crash has left of a line. A
     * complete line with one more byte had a line feed, and was not torn.
     */
    private static void requireTorn(Path file, int number, String rest) {
      boolean ended = !rest.isEmpty() && isComplete(rest.substring(0, rest.length() - 1));
      if (ended || !TORN_LINE.matcher(rest).matches()) {
        throw damaged(file, number, null);
      }
    }

    /** Fails if an entry lacks a detail that the migration's state is computed from. */
    private static void requireDetails(Path file, int number, JournalEntry entry) {
      try {
        MigrationState unused = MigrationState.of(List.of(entry));
        MachineHistory unusedHistory = MachineHistory.of(List.of(entry));
      } catch (IllegalArgumentException e) {
        throw damaged(file, number, e);
      }
    }

    /** Fails if a complete line has an unknown name, since a later build has then written it. */
    private static void requireKnownNames(Path file, int number, Map<String, String> object) {
      Map<String, Enum<?>[]> names =
          Map.of(
              "event",
              Event.values(),
              "phase",
              Phase.values(),
              "change",
              MachineChange.Kind.values(),
              "outcome",
              MigrationOutcome.values());
      names.forEach(
          (fact, known) -> {
            String name = object.get(fact);
            if (name != null && Arrays.stream(known).noneMatch(one -> one.name().equals(name))) {
              throw new UnsupportedFormatException(
                  "line "
                      + number
                      + " of "
                      + file
                      + " has the "
                      + fact
                      + " "
                      + name
                      + ", which this build does not know",
                  "resume with the release of Lodestone that wrote it, or a later one");
            }
          });
    }

    private static CorruptDataException damaged(Path file, int number, Exception cause) {
      return new CorruptDataException(
          "line " + number + " of " + file + " is damaged",
          "the disk is faulty: change neither cluster, and ask for the migration's status with"
              + " another directory, which finds out which side is live",
          cause);
    }

    private static void requireKnownVersion(Path file, JournalEntry first) {
      if (!VERSION.equals(first.facts().get("version"))) {
        throw new UnsupportedFormatException(
            file + " is not a journal of version " + VERSION,
            "resume with the release of Lodestone that started this migration");
      }
    }
  }
}
