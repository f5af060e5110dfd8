package io.lodestone.repository.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WriterSilenceTest {
  private static final WriterIdentity WRITER = new WriterIdentity("agent", "host-1", 11);
  private static final WriterIdentity CANDIDATE = new WriterIdentity("agent", "host-2", 22);
  private static final Lineage LINEAGE = new Lineage(1, 1);
  private static final Instant NOON = Instant.parse("2026-11-20T12:00:00Z");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ObjectStore store = new MemoryObjectStore();
  private final WriterSilence silence = new WriterSilence(new TakeoverTimeout(TIMEOUT));
  private final AtomicInteger looks = new AtomicInteger();
  private Repository repository;
  private boolean writerIsAlive;

  @BeforeEach
  void open() throws IOException {
    Repository direct = Repository.openOrCreate(store);
    direct.log(LINEAGE).writeNote(new WriterStatus(WRITER, 1, NOON, 0, false));
    repository =
        Repository.open(
            new ForwardingStore(store) {
              @Override
              public InputStream read(String name, long offset, long length) throws IOException {
                if (name.endsWith("writer.json") && looks.incrementAndGet() == 3 && writerIsAlive) {
                  direct
                      .log(LINEAGE)
                      .writeNote(new WriterStatus(WRITER, 1, NOON.plusMillis(500), 0, false));
                }
                return super.read(name, offset, length);
              }
            });
  }

  private void await(WriterIdentity candidate, long skewSeconds) throws IOException {
    silence.await(
        repository, LINEAGE, candidate, Clock.fixed(NOON.plusSeconds(skewSeconds), ZoneOffset.UTC));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3, 600, -600})
  void leavesLivingWriterAloneWhateverTheClockSays(long skewSeconds) {
    writerIsAlive = true;

    assertThatThrownBy(() -> await(CANDIDATE, skewSeconds))
        .isInstanceOfSatisfying(
            RepositoryHeldException.class, held -> assertThat(held.holder()).isEqualTo(WRITER));
  }

  @Test
  void watchesDeadWriterForOneTimeoutOnly() throws IOException {
    Stopwatch waited = Stopwatch.createStarted();
    await(CANDIDATE, 20);
    assertThat(waited.elapsed()).isGreaterThanOrEqualTo(TIMEOUT);

    looks.set(0);
    await(CANDIDATE, 20);
    assertThat(looks).hasValue(1);
  }

  @Test
  void trustsClockOfSameMachineAndLongSilence() throws IOException {
    await(new WriterIdentity("other", WRITER.host(), 33), 20);
    await(CANDIDATE, 3_600);

    assertThat(looks).hasValue(2);
  }
}
