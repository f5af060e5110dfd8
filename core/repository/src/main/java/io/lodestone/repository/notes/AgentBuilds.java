package io.lodestone.repository.notes;

import io.lodestone.api.BuildInfo;
import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Records which builds of the agent have written a lineage. The note is an object of its own, since
 * earlier builds refuse unknown fields in the others.
 */
@NullMarked
public final class AgentBuilds {
  private static final int MAX_BUILDS = 100;

  private final EntryLog log;

  record Note(List<AgentBuild> builds) {
    Note {
      builds = List.copyOf(builds);
    }
  }

  public AgentBuilds(EntryLog log) {
    this.log = log;
  }

  /** Returns the recorded builds, oldest first. */
  public List<AgentBuild> read() throws IOException {
    return Notes.read(log.store(), name(), Note.class).map(Note::builds).orElse(List.of());
  }

  /** Appends a build, unless it is the last one already. */
  public void record(BuildInfo build, Instant now) throws IOException {
    List<AgentBuild> builds = new ArrayList<>(read());
    if (builds.isEmpty() || !builds.get(builds.size() - 1).build().equals(build)) {
      builds.add(new AgentBuild(build, now));
      int dropped = Math.max(0, builds.size() - MAX_BUILDS);
      Notes.write(log.store(), name(), new Note(builds.subList(dropped, builds.size())));
    }
  }

  private String name() {
    return log.names().check("builds");
  }
}
