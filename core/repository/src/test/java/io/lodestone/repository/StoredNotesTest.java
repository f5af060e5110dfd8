package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.notes.BucketRecord;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LateRevisions;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.TaskRecord;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads notes and checks as repositories have them. The fixtures must never change. */
final class StoredNotesTest {
  private static final String LINEAGE = "00000000000000a2-1";
  private static final String ROOT = "lineages/" + LINEAGE;
  private static final String FIRST_NOTE = "00000000000000000001-0123456789abcdef";
  private static final String JOURNALS = ROOT + "/notes/journals/" + FIRST_NOTE;
  private static final String V2 = ROOT + "/notes/v2/" + FIRST_NOTE;
  private static final String BUCKET = ROOT + "/checks/bucket.json";
  private static final String TASKS = ROOT + "/checks/tasks.json";
  private static final String LATE = ROOT + "/checks/late.json";

  private final ObjectStore store =
      new ForwardingStore(new MemoryObjectStore()) {
        @Override
        public String location() {
          return "s3://backups"; // Other stores have no bucket check.
        }
      };
  private final EntryLog log = new EntryLog(store, ContentCipher.NONE, new Lineage(0xa2, 1));
  private final LineageNotes notes = new LineageNotes(log);

  @Test
  void readsJournalLocation() throws IOException {
    store.overwrite(JOURNALS, seal(JOURNALS, fixture("note-journals")));
    assertThat(JournalLocation.read(notes))
        .containsExactly(new JournalLocation("/var/lib/lodestone/journal", "lodestone"));
  }

  @Test
  void ignoresAndReplacesDamagedJournalLocation() throws IOException {
    for (ByteString damaged : damagedCopies(seal(JOURNALS, fixture("note-journals")))) {
      store.overwrite(JOURNALS, damaged);
      assertThat(JournalLocation.read(notes)).isEmpty();
    }
    JournalLocation location = new JournalLocation("/journal", "root");
    location.record(notes);
    assertThat(JournalLocation.read(notes)).containsExactly(location);
  }

  @Test
  void readsV2Note() throws IOException {
    store.overwrite(V2, seal(V2, fixture("note-v2")));
    assertThat(V2Note.read(notes).hasKeys()).isTrue();
  }

  @Test
  void ignoresAndReplacesDamagedV2Note() throws IOException {
    for (ByteString damaged : damagedCopies(seal(V2, fixture("note-v2")))) {
      store.overwrite(V2, damaged);
      assertThat(V2Note.read(notes).hasKeys()).isFalse();
    }
    new V2Note(true).record(notes);
    assertThat(V2Note.read(notes).hasKeys()).isTrue();
  }

  @Test
  void readsBucketCheck() throws IOException {
    store.overwrite(BUCKET, fixture("check-bucket"));
    assertThat(BucketRecord.read(log))
        .contains(
            new BucketRecord(
                Instant.parse("2027-01-01T00:00:00Z"),
                Optional.of("versioning is on"),
                List.of(
                    new BucketRecord.Fault(
                        true, "a listing misses objects", "use another bucket"))));
  }

  @Test
  void ignoresDamagedBucketCheck() throws IOException {
    for (ByteString damaged : damagedCopies(fixture("check-bucket"))) {
      store.overwrite(BUCKET, damaged);
      assertThat(BucketRecord.read(log)).isEmpty();
    }
  }

  @Test
  void readsTaskRecord() throws IOException {
    store.overwrite(TASKS, fixture("check-tasks"));

    assertThat(new CheckResults(log).tasks())
        .contains(
            new TaskRecord(
                Instant.parse("2027-01-01T00:00:00Z"),
                List.of(
                    new TaskRecord.Success(
                        "verify", Instant.parse("2027-01-03T06:00:12.500Z"), 12.5))));
  }

  @Test
  void ignoresDamagedTaskRecord() throws IOException {
    for (ByteString damaged : damagedCopies(fixture("check-tasks"))) {
      store.overwrite(TASKS, damaged);
      assertThat(new CheckResults(log).tasks()).isEmpty();
    }
  }

  @Test
  void readsLateRevisions() throws IOException {
    store.overwrite(LATE, fixture("check-late"));
    assertThat(LateRevisions.read(log))
        .isEqualTo(new LateRevisions("00000000000000a1-1", 20, 25, true));
  }

  @Test
  void ignoresDamagedLateRevisions() throws IOException {
    for (ByteString damaged : damagedCopies(fixture("check-late"))) {
      store.overwrite(LATE, damaged);
      assertThat(LateRevisions.read(log)).isEqualTo(LateRevisions.NONE);
    }
  }

  private static ByteString fixture(String name) throws IOException {
    return ByteString.copyFromUtf8(
        Files.readString(Path.of("src/test/resources/stored", name + ".json")).strip());
  }

  private static ByteString seal(String name, ByteString json) {
    return SealedObject.inspection(ContentCipher.NONE, name, json).bytes();
  }

  /** Other JSON, every truncation, and every inverted byte. */
  private static List<ByteString> damagedCopies(ByteString intact) {
    List<ByteString> copies = new ArrayList<>();
    for (String json : List.of("null", "{}", "[]")) {
      copies.add(ByteString.copyFromUtf8(json));
    }
    for (int at = 0; at < intact.size(); at++) {
      copies.add(intact.substring(0, at));
      byte[] bytes = intact.toByteArray();
      bytes[at] = (byte) ~bytes[at];
      copies.add(ByteString.copyFrom(bytes));
    }
    return copies;
  }
}
