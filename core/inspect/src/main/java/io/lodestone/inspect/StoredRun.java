package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionRun.Entry;
import io.lodestone.repository.format.HeaderJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An {@link InspectionRun} in the JSON of an inspection record, as {@code
 * docs/formats/repository.md} describes it. Immutable.
 */
record StoredRun(Instant at, List<StoredFinding> findings) {
  private static final int MAX_CHARACTERS = 2_000;

  StoredRun {
    Objects.requireNonNull(at, "at");
    findings = List.copyOf(findings);
  }

  /** The kind is text, since a later build may know more kinds. */
  record StoredFinding(
      String inspection, Verdict verdict, String kind, String subject, String seen, String hint) {
    StoredFinding {
      Objects.requireNonNull(inspection, "inspection");
      Objects.requireNonNull(verdict, "verdict");
      Objects.requireNonNull(kind, "kind");
      subject = shortened(subject);
      seen = shortened(seen);
      hint = shortened(hint);
    }

    static StoredFinding of(Entry entry) {
      InspectionFinding finding = entry.finding();
      return new StoredFinding(
          entry.inspection(),
          finding.verdict(),
          finding.kind().label(),
          finding.subject(),
          finding.seen(),
          finding.hint());
    }

    Entry toEntry() {
      Kind known =
          Arrays.stream(Kind.values())
              .filter(candidate -> candidate.label().equals(kind))
              .findFirst()
              .orElse(Kind.OTHER);
      return new Entry(inspection, new InspectionFinding(verdict, subject, seen, hint, known));
    }
  }

  static ByteString encode(InspectionRun run) {
    return HeaderJson.write(
        new StoredRun(run.at(), run.entries().stream().map(StoredFinding::of).toList()));
  }

  /** Throws a CorruptDataException that names {@code object} if the JSON is not that of a run. */
  static InspectionRun decode(String object, ByteString json) {
    StoredRun stored = HeaderJson.read(StoredRun.class, object, json);
    return new InspectionRun(
        stored.at, stored.findings.stream().map(StoredFinding::toEntry).toList());
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= MAX_CHARACTERS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_CHARACTERS - 3)) + "...";
  }
}
