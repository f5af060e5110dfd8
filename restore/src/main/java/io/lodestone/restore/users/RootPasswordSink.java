package io.lodestone.restore.users;

import com.google.protobuf.ByteString;
import io.lodestone.api.authpb.UserAddOptions;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;

/**
 * Replaces root's password. Raises the auth revision as etcd would, so that older tokens are
 * rejected and a backup notices the change. Confined to one thread.
 */
public final class RootPasswordSink implements RevisionSink {
  private final RevisionSink sink;
  private final ByteString passwordHash;

  /**
   * Wraps a sink.
   *
   * @param sink closed with this one
   */
  public RootPasswordSink(RevisionSink sink, ByteString passwordHash) {
    this.sink = sink;
    this.passwordHash = passwordHash;
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    if (item instanceof AuthState auth) {
      sink.accept(new AuthState(auth.enabled(), auth.authRevision() + 1));
    } else if (item instanceof UserState state
        && state.user().getName().toStringUtf8().equals(RecordedUsers.ROOT)) {
      sink.accept(
          new UserState(
              state.user().toBuilder()
                  .setPassword(passwordHash)
                  .setOptions(UserAddOptions.newBuilder().setNoPassword(false))
                  .build()));
    } else {
      sink.accept(item);
    }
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
