package io.lodestone.repository.chain;

import com.google.common.base.Strings;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds and parses the names of the objects that belong to one lineage. Immutable. */
public record LineageObjectNames(String lineage) {
  public static final String ROOT = "lineages/";
  private static final Pattern SPAN =
      Pattern.compile("0([0-8][0-9]{18})-0([0-8][0-9]{18})\\.(expired|level[1-9])");
  private static final Pattern KEY_INDEX =
      Pattern.compile(".*/keys-([0-9]{6}-[0-9]{6}(\\.sorted)?|log\\.sorted)");
  private static final String SORTED = ".sorted";
  private static final String LOG_INDEX = "log" + SORTED;
  private static final Pattern INSPECTION = Pattern.compile("0[0-8][0-9]{18}-[0-9a-f]{16}");
  private static final Pattern SEQ = Pattern.compile("[0-9]{20}");

  /** The prefix of all names of this lineage. */
  public String root() {
    return ROOT + lineage + "/";
  }

  public String entries() {
    return root() + "log/";
  }

  public String entry(long seq) {
    return entries() + digits(seq);
  }

  /** The seq in the name of an entry; empty if it is not of that form. */
  public OptionalLong seqOf(String entry) {
    Matcher seq = SEQ.matcher(entry.substring(entries().length()));
    if (!seq.matches() || seq.group().compareTo(digits(Long.MAX_VALUE)) > 0) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(Long.parseLong(seq.group()));
  }

  public String spans() {
    return root() + "spans/";
  }

  public String span(SpanName span) {
    return spans() + digits(span.firstSeq()) + "-" + digits(span.lastSeq()) + suffix(span);
  }

  private static String suffix(SpanName span) {
    return span.expired() ? ".expired" : ".level" + span.level();
  }

  /** Parses the name of a span; empty if it is not of that form. */
  public Optional<SpanName> spanOf(String name) {
    Matcher match = SPAN.matcher(name.substring(spans().length()));
    if (!match.matches()) {
      return Optional.empty();
    }
    long first = Long.parseLong(match.group(1));
    long last = Long.parseLong(match.group(2));
    String state = match.group(3);
    int level = state.equals("expired") ? 0 : state.charAt(state.length() - 1) - '0';
    return first > last ? Optional.empty() : Optional.of(new SpanName(first, last, level));
  }

  /** The number that a name below {@code directory} begins with; empty if it is none. */
  public OptionalLong numberOf(String directory, String name) {
    String rest = name.substring(directory.length());
    Matcher seq = SEQ.matcher(rest.substring(0, Math.min(rest.length(), 20)));
    return seq.matches() ? OptionalLong.of(Long.parseLong(seq.group())) : OptionalLong.empty();
  }

  /** The prefix of the spans that a copy is about to append. */
  public String stagedSpans() {
    return root() + "staged/";
  }

  public String stagedSpan(long seq, String nonce) {
    return stagedSpans() + digits(seq) + "-" + nonce;
  }

  public String marks() {
    return root() + "marks/";
  }

  public String mark(long revision) {
    return marks() + digits(revision);
  }

  public String sourceHashes() {
    return root() + "hashes/";
  }

  public String sourceHash(long revision) {
    return sourceHashes() + digits(revision);
  }

  public String parts() {
    return root() + "parts/";
  }

  /**
   * A name that sorts after every name below {@code directory} that begins with a number up to
   * {@code seq}.
   */
  public static String upperBound(String directory, long seq) {
    return directory + digits(seq) + "~";
  }

  /** The id of a set of parts for entry {@code seq}. */
  public static String set(long seq, long random) {
    return digits(seq) + "-" + hex(random);
  }

  /**
   * An entry that cannot be read without the object of this name. Empty for objects that no restore
   * needs, such as key indexes, and for a {@link BaseSet}, which only {@link EntryLog#seqNeeding}
   * resolves.
   */
  public OptionalLong seqNeeding(String name) {
    return Stream.of(entries(), spans(), parts())
        .filter(directory -> name.startsWith(directory) && !isKeyIndex(name))
        .map(directory -> numberOf(directory, name))
        .findFirst()
        .orElse(OptionalLong.empty());
  }

  public String part(String set, int number) {
    return parts() + set + "/" + padded(number, 6);
  }

  /** The prefix of the names of all key indexes of a set. */
  public String keyIndexes(String set) {
    return parts() + set + "/keys-";
  }

  /**
   * True for a result of {@link #keyIndexes}. A set has all its indexes before an entry names it.
   */
  public static boolean isKeyIndexPrefix(String prefix) {
    return prefix.endsWith("/keys-");
  }

  /** The name of the key index of the parts [firstPart, lastPart] of a set. */
  public String keyIndex(String set, int firstPart, int lastPart) {
    return keyIndexes(set) + padded(firstPart, 6) + "-" + padded(lastPart, 6);
  }

  /** The name of the sorted index of the parts [firstPart, lastPart] of a set. */
  public String sortedIndex(String set, int firstPart, int lastPart) {
    return keyIndex(set, firstPart, lastPart) + SORTED;
  }

  /** The name of an index of entries, in a set of its own with the seq of the last of them. */
  public String logIndex(String set) {
    return keyIndexes(set) + LOG_INDEX;
  }

  /** Whether a key index has sorted keys, and not Bloom filters. */
  public static boolean isSortedIndex(String name) {
    return name.endsWith(SORTED);
  }

  static boolean isLogIndex(String name) {
    return name.endsWith("/keys-" + LOG_INDEX);
  }

  /** True for the name of a key index, of whatever set. */
  public boolean isKeyIndex(String name) {
    return KEY_INDEX.matcher(name).matches();
  }

  /** The last part that the key index of that name covers. */
  public static int lastPart(String keyIndex) {
    int from = keyIndex.lastIndexOf('-') + 1;
    return Integer.parseInt(keyIndex.substring(from, from + 6));
  }

  /** The prefix below which every compaction in progress has an object. */
  public String compactions() {
    return root() + "compacting/";
  }

  public String compaction(long sinceEpochMillis, long random) {
    return compactions() + digits(sinceEpochMillis) + "-" + hex(random);
  }

  public String inspections() {
    return root() + "inspections/";
  }

  public String inspection(long number, long random) {
    return inspections() + digits(number) + "-" + hex(random);
  }

  /** Whether a name below {@link #inspections} is that of an inspection record. */
  public boolean isInspection(String name) {
    return INSPECTION.matcher(name.substring(inspections().length())).matches();
  }

  public String proof() {
    return root() + "proof.json";
  }

  /** The result of the last check of this kind. */
  public String check(String kind) {
    return root() + "checks/" + kind + ".json";
  }

  public String origin() {
    return root() + "origin.json";
  }

  public String restores() {
    return root() + "restores/";
  }

  public String restore(long revision) {
    return restores() + digits(revision);
  }

  public String copies() {
    return root() + "copies/";
  }

  public String copy(long addressHash) {
    return copies() + hex(addressHash);
  }

  public String writer() {
    return root() + "writer.json";
  }

  private static String hex(long random) {
    return HexFormat.of().toHexDigits(random);
  }

  static String digits(long seq) {
    return padded(seq, 20);
  }

  /** Not by {@code String.format}, which loads the JDK's locale data. */
  private static String padded(long number, int digits) {
    return Strings.padStart(Long.toString(number), digits, '0');
  }
}
