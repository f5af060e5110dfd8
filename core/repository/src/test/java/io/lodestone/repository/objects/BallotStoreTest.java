package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class BallotStoreTest extends ObjectStoreContract {
  private static final String SPAN = "lineages/a-1/spans/1-2.level1";
  private static final ByteString FIRST = ByteString.copyFromUtf8("first");
  private static final ByteString SECOND = ByteString.copyFromUtf8("second");

  private final ObjectStore memory = new MemoryObjectStore();

  @Override
  protected ObjectStore openStore() {
    return new BallotStore(new UnconditionalStore(memory));
  }

  @Test
  void aCreationLeavesOnlyItsObject() throws Exception {
    openStore().create("a", FIRST);
    openStore().create("a", SECOND);
    assertThat(memory.list("", "")).toIterable().containsExactly(new StoredObject("a", 5));
  }

  @Test
  void theNextWriterCompletesWhatAnInterruptedOneMayHaveChosen() throws Exception {
    interruptedBeforeItsObject("a");
    assertThat(openStore().create("a", SECOND)).isFalse();
    assertThat(ByteString.readFrom(memory.read("a", 0, 100))).isEqualTo(FIRST);
    openStore().delete("a");
    assertThat(memory.list("", "")).isExhausted();
  }

  @Test
  void aSpanThatAnotherWriterMayStillStoreIsDeletedOnlyAfterADay() throws Exception {
    interruptedBeforeItsObject(SPAN);
    openStore().create(SPAN, SECOND);
    assertThatThrownBy(() -> later(Duration.ofHours(23)).delete(SPAN))
        .isInstanceOf(RefusedStoreException.class)
        .hasMessageContaining("a writer has not finished");
    later(Duration.ofHours(25)).delete(SPAN);
    assertThat(memory.list("", "")).isExhausted();
  }

  @Test
  void aStoreWhoseListingsLagIsNotWrittenTo() throws Exception {
    ObjectStore lagging =
        new ForwardingStore(memory) {
          @Override
          public Iterator<StoredObject> list(String prefix, String startAfter) {
            return Collections.emptyIterator();
          }
        };
    assertThatThrownBy(() -> new BallotStore(lagging).create("a", FIRST))
        .hasMessageContaining("does not list an object that was just stored");
    assertThat(memory.size("a")).isEmpty();
  }

  private ObjectStore later(Duration time) {
    return new BallotStore(
        memory, Clock.offset(Clock.systemUTC(), time), new Random(1), Duration.ZERO);
  }

  private void interruptedBeforeItsObject(String name) {
    ObjectStore failing =
        new ForwardingStore(memory) {
          @Override
          public boolean create(String any, ByteString bytes) throws IOException {
            throw new IOException("no answer");
          }
        };
    assertThatThrownBy(() -> new BallotStore(failing).create(name, FIRST)).hasMessage("no answer");
  }
}
