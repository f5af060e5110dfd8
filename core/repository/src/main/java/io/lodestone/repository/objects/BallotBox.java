package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.Ballot.Vote;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The votes about one object, below {@code ballots/<its name>/}. Thread-safe. */
final class BallotBox {
  static final String ROOT = "ballots/";

  /** No object of a repository is larger. */
  private static final int MAX_BYTES = 64 << 20;

  private final ObjectStore store;
  private final String folder;

  BallotBox(ObjectStore store, String name) {
    this.store = store;
    this.folder = ROOT + ObjectNames.checked(name) + "/";
  }

  /** Stores a vote. No other writer uses its name, so this needs no condition. */
  void cast(Vote vote, ByteString bytes) throws IOException {
    store.overwrite(folder + vote.name(), bytes);
  }

  List<Vote> votes() throws IOException {
    return ObjectNames.list(store, folder).stream()
        .flatMap(name -> Vote.parse(name.substring(folder.length())).stream())
        .toList();
  }

  ByteString read(Vote proposal) throws IOException {
    try (InputStream in = store.read(folder + proposal.name(), 0, MAX_BYTES)) {
      return ByteString.readFrom(in);
    }
  }

  void remove(List<Vote> votes) throws IOException {
    for (Vote vote : votes) {
      store.delete(folder + vote.name());
    }
  }

  @Override
  public String toString() {
    return folder;
  }
}
