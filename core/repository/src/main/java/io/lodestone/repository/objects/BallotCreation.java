package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.Ballot.Vote;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One writer's part in the creation of one object: single-decree Paxos, with objects in place of
 * acceptors. A round stores a promise, lists, stores a proposal, and lists again. It is lost if a
 * listing shows a higher ballot. It proposes the bytes of the highest earlier proposal, if there is
 * one. So all writers that ever win a round put the same bytes under the object's name.
 *
 * <p>Votes are removed only after the object exists. Each listing is therefore followed by a look
 * for the object: if it is absent, the listing was complete. Confined to one thread.
 */
final class BallotCreation {
  /** How a round has ended. */
  enum Outcome {
    CREATED,
    TAKEN,
    OUTBID
  }

  /** Puts the chosen bytes under the object's name; false if it has found an object there. */
  interface Publisher {
    boolean publish(String name, ByteString chosen) throws IOException;
  }

  private final ObjectStore store;
  private final BallotBox box;
  private final String name;
  private final ByteString bytes;
  private final List<Vote> own = new ArrayList<>();
  private int highestRound;

  BallotCreation(ObjectStore store, String name, ByteString bytes) {
    this.store = store;
    this.box = new BallotBox(store, name);
    this.name = name;
    this.bytes = bytes;
  }

  Outcome round(Clock clock, RandomGenerator random, Publisher publisher) throws IOException {
    Ballot ballot =
        new Ballot(highestRound + 1, clock.millis(), HexFormat.of().toHexDigits(random.nextLong()));
    List<Vote> before = cast(ballot.promise(), ByteString.EMPTY);
    if (store.size(name).isPresent()) {
      return found();
    }
    Optional<ByteString> proposed = leads(ballot, before) ? toPropose(before) : Optional.empty();
    if (proposed.isEmpty()) {
      return Outcome.OUTBID;
    }
    List<Vote> after = cast(ballot.proposal(), proposed.get());
    if (store.size(name).isPresent()) {
      return found();
    }
    if (!leads(ballot, after)) {
      return Outcome.OUTBID;
    }
    if (!publisher.publish(name, proposed.get())) {
      return found();
    }
    return proposed.get().equals(bytes) ? Outcome.CREATED : Outcome.TAKEN;
  }

  /** Removes this writer's votes. Allowed only after a round has ended with the object there. */
  void removeVotes() throws IOException {
    box.remove(own);
  }

  private List<Vote> cast(Vote vote, ByteString content) throws IOException {
    box.cast(vote, content);
    own.add(vote);
    List<Vote> votes = box.votes();
    highestRound =
        votes.stream().mapToInt(any -> any.ballot().round()).reduce(highestRound, Math::max);
    return votes;
  }

  /** Whether no ballot is higher. Fails if the listing lacks the vote that was just stored. */
  private boolean leads(Ballot ballot, List<Vote> votes) {
    if (!votes.contains(own.get(own.size() - 1))) {
      throw new UnreachableStoreException(
          store.location() + " does not list an object that was just stored below " + box,
          "writers are kept apart only if listings are up to date; with Garage, keep"
              + " consistency_mode = \"consistent\"",
          null);
    }
    return votes.stream().allMatch(vote -> vote.ballot().compareTo(ballot) <= 0);
  }

  /** The bytes that may have been chosen already, or else our own; empty if they are gone. */
  private Optional<ByteString> toPropose(List<Vote> votes) throws IOException {
    Optional<Vote> highest =
        votes.stream().filter(Vote::isProposal).max(Comparator.comparing(Vote::ballot));
    try {
      return Optional.of(highest.isPresent() ? box.read(highest.get()) : bytes);
    } catch (MissingObjectException e) {
      return Optional.empty(); // its writer has seen the object, as the next round will
    }
  }

  /** The object exists. Another writer may have completed our proposal. */
  private Outcome found() throws IOException {
    if (own.stream().noneMatch(Vote::isProposal)) {
      return Outcome.TAKEN;
    }
    try (InputStream in = store.read(name, 0, bytes.size() + 1L)) {
      return ByteString.readFrom(in).equals(bytes) ? Outcome.CREATED : Outcome.TAKEN;
    }
  }
}
