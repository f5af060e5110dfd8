package io.lodestone.restore.users;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.Map;

/** Replaces root's password, as {@link Passwords} does. Confined to one thread. */
public final class RootPasswordSink implements RevisionSink {
  private final RevisionSink sink;
  private final Passwords passwords;

  /**
   * Wraps a sink.
   *
   * @param sink closed with this one
   */
  public RootPasswordSink(RevisionSink sink, ByteString passwordHash) {
    this.sink = sink;
    this.passwords = new Passwords(Map.of(RecordedUsers.ROOT, passwordHash));
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    sink.accept(passwords.applyTo(item));
  }

  @Override
  public long commit() throws IOException, InterruptedException {
    return sink.commit();
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }
}
